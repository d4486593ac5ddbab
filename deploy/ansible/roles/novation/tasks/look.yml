- name: Look at the host
  novation_facts:
    genesis: "{{ _novation_genesis }}"
    chain: "{{ novation_chain }}"
  register: _novation_host
