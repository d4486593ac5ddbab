# Gives an invitation to each host that has no ledger or asks for one. A running host of this run makes it. Without such
# a host, it is the file that another operator has sent, if there is one.
# A host that is only stopped gets none: it would not vote before it has the invitation's block, which its peers may need it for.
- name: Fetch an invitation from a running host  # noqa: run-once[task]
  novation_invite:
  delegate_to: "{{ _novation_inviter or inventory_hostname }}"
  register: _novation_fetched
  when: _novation_inviter != ''
  run_once: true

- name: Give the host the invitation
  novation_join:
    invitation: "{{ _novation_invitation }}"
    chain: "{{ novation_chain }}"
    genesis: "{{ _novation_genesis }}"
  vars:
    _novation_invitation: "{{ _novation_fetched.invitation | default(_novation_invitation_file | novation_file_in_base64) }}"
  register: _novation_joined
  when: _novation_invitation != '' and (_novation_host.is_empty or _novation_host.asks_for_invitation)

- name: Take up the invitation of another operator
  when: _novation_joined is changed and _novation_fetched.invitation is not defined
  block:
    - name: Show its fingerprint
      ansible.builtin.debug:
        msg: >-
          The invitation is for chain {{ _novation_joined.chain }}, and has the fingerprint {{ _novation_joined.fingerprint }}.
          Confirm that with its sender.

    - name: Save its settings on the controller
      ansible.builtin.import_tasks: save.yml
      vars:
        _novation_path: "{{ _novation_seat_file }}"
        _novation_content: "{{ _novation_joined.settings | default({}) | to_nice_yaml }}"
