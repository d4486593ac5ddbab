#!/usr/bin/env bash
# The C compiler of example-package.sh. BoringSSL is over half of a first build, so its objects are copied from
# NOVATION_BORINGSSL if that is set and has them. Everything else goes to NOVATION_CLANG.
object='' dependencies='' previous=''
for argument in "$@"; do
  case $previous in
  -o) object=$argument ;;
  -MF) dependencies=$argument ;;
  esac
  previous=$argument
done

built=${NOVATION_BORINGSSL:-}/${object##*/CNIOBoringSSL.build/}
if [[ -n ${NOVATION_BORINGSSL:-} && $object == */CNIOBoringSSL.build/* && -f $built ]]; then
  [ -z "$dependencies" ] || echo "dependencies:" >"$dependencies"
  exec cp "$built" "$object"
fi
exec "$NOVATION_CLANG" "$@"
