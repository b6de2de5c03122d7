# shellcheck shell=sh disable=SC2034 # the parts of bin/nats-server share variables
# Guesses from the arguments what this process will do, for the choice of its JVM options and class cache.
# Sets role to core, tls, jetstream or command. A wrong guess only costs time or memory.

# An account's "jetstream" does not enable it in the server.
outside_accounts() {
  LC_ALL=C awk '
    { line = $0; gsub(/"[^"]*"/, "", line); sub(/(#|\/\/).*/, "", line) }
    depth <= 0 && line !~ /^[ \t]*accounts[ \t:=]*[{][^{}]*$/ { print; next }
    { depth += gsub(/[{]/, "", line) - gsub(/[}]/, "", line); if (depth <= 0) print }
    END { if (depth > 0) print "include" }
  ' <"$1" 2>/dev/null || cat -- "$1"
}

# An included file may hold anything, and so may a pipe, which can be read only once.
read_role_file() {
  if [ -f "$1" ]; then
    LC_ALL=C grep -qiE -e '^[^#]*(jetstream|tls|include)' -- "$1" 2>/dev/null || return
    role=tls
    outside_accounts "$1" | LC_ALL=C grep -aiE -e '^[^#]*(jetstream|include)' |
      LC_ALL=C grep -qviE -e '^[^a-z]*jetstream[^a-z]*(disabled?|false|off)[^a-z]*$' || return
  fi
  role=jetstream
}

read_role() {
  role=core
  case ${1--} in [!-]*) role='command'; return ;; esac
  while [ $# -gt 0 ] && [ $role != jetstream ]; do
    case $1 in
      -js* | --js* | -jetstream* | --jetstream*) role=jetstream ;;
      -tls* | --tls*) role=tls ;;
      -c | --c | -config | --config) read_role_file "${2-}" ;;
      -c=* | --c=* | -config=* | --config=*) read_role_file "${1#*=}" ;;
    esac
    shift
  done
}

read_role "$@"
