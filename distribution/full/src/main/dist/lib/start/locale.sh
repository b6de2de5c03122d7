# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Java decodes file names, arguments and the environment by the locale. It takes them for ASCII in the
# C locale, and also if the locale of any category is not installed.
if [ "$NATRIUM_LOCALE" != keep ]; then
  case ${LC_ALL:-${LC_CTYPE:-$LANG}} in
    '' | C | POSIX | C.UTF-8 | C.utf8) charmap= ;;
    *) charmap=$(locale charmap 2>&1) ;;
  esac
  case $charmap in
    '' | *' '* | ANSI_X3.4-1968 | *ASCII)
      utf8=C.UTF-8
      if [ ! -d /usr/lib/locale/C.utf8 ] && [ ! -d /usr/lib/locale/C.UTF-8 ]; then
        for name in $(locale -a 2>/dev/null); do
          case $name in
            C.UTF-8 | C.utf8 | en_US.UTF-8 | en_US.utf8) utf8=$name && break ;;
            *.UTF-8 | *.utf8) utf8=$name ;;
          esac
        done
      fi
      export LC_ALL="$utf8"
      ;;
  esac
fi
