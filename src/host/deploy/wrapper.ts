// Writes the script that runs a `bluemarble` command on a server as its service would: same user, secrets and world.
//
// The project is read-only there, so commands run in a work folder. Its `.bluemarble` is a link to the service's data.
// That gives every command the right default, and `dev --at` and restores a place to write.
import { BACKUP_KEY } from '../../adapters/buckets/backup-key.ts';
import { OUT, type Project } from './project.ts';

export const WRAPPER = 'command.sh';

export function wrapperScript({ name, worldFile }: Pick<Project, 'name' | 'worldFile'>): string {
  return String.raw`#!/bin/sh
# Runs a BlueMarble command on a server of ${name}, with the service's user, secrets and world. Install it as root:
#
#   install ${OUT}/${WRAPPER} /usr/local/bin/${name}
#   ${name} status
#
# Relative paths begin in /var/lib/${name}.work. Only ${worldFile} names the project's file.
set -eu
[ "$(id -u)" = 0 ] || exec sudo "$0" "$@"
user=${name}
home=/var/cache/${name}
data=/var/lib/${name}
work=/var/lib/${name}.work
# The installer tries a new project and new secrets before the service gets them.
project=$(printenv BLUEMARBLE_PROJECT || echo /srv/${name})
secrets=$(printenv BLUEMARBLE_SECRETS || echo /etc/${name}.env)

refuse() {
  echo "$1" >&2
  exit 2
}

${READ_SECRETS}

${adoptFunction(name)}

[ -d "$work" ] || install -d -m 700 -o "$user" -g "$(id -g "$user")" "$work"
cd "$work"
[ -L .bluemarble ] || ln -sT "$data" .bluemarble
[ $# -gt 0 ] || set -- status
case $1 in
  adopt) adopt "$@" ;;
  -h | --help | -V | --version) ;;
  -*) set -- up "$@" ;;
esac
if [ "$1" = up ]; then
  case " $* " in
    *' --data'[\ =]* | *' --dry-run '* | *' --help '* | *' -h '*) ;;
    *' --backup'[\ =]*) refuse "A restore needs a new folder. Add --data restored." ;;
    *) set -- "$@" --service --existing --data "$data" ;;
  esac
fi
for word; do
  shift
  case $word in ${worldFile} | ./${worldFile}) word=$project/${worldFile} ;; esac
  set -- "$@" "$word"
done
${RUN_AS_SERVICE}
`;
}

const RUN_AS_SERVICE = String.raw`as_user="setpriv --reuid $user --regid $(id -g "$user") --init-groups --no-new-privs"
set -- $as_user "$project/node_modules/.bin/bluemarble" "$@"
# /tmp may lie in memory, and a rehearsal copies the whole world. Your own TMPDIR counts if the user may write there.
$as_user test -w "$(printenv TMPDIR)" || {
  export TMPDIR="$work/.tmp"
  $as_user mkdir -p "$TMPDIR" || unset TMPDIR
}
# The operator's own key or cache must not replace the service's.
unset XDG_CACHE_HOME XDG_RUNTIME_DIR ${BACKUP_KEY} $(env | sed -n '/^AWS_EC2_METADATA_DISABLED=/d; s/^\(AWS_[A-Za-z0-9_]*\)=.*/\1/p')
export HOME="$home" USER="$user" LOGNAME="$user"
lines=$([ ! -e "$secrets" ] || read_secrets <"$secrets")
set -f
IFS='
'
for line in $lines; do export "$line"; done
exec "$@"`;

/** A shell would run `UP_OPTIONS=--join 10.0.0.1` as a command, and expand a `$` in a key. */
const READ_SECRETS = String.raw`# Prints NAME=VALUE lines as systemd reads them. No value is run, or passed as an argument to a program.
read_secrets() {
  sed 's/^[[:space:]]*//; s/[[:space:]]*=[[:space:]]*/=/; s/[[:space:]]*$//' | grep '^[A-Za-z_][A-Za-z0-9_]*=' |
    sed -E "/^[^=]*='/ { s/='(.*)'$/=\1/; b; }"'
      /^[^=]*="/ { s/="(.*)"$/=\1/; s/\\([\\"$\x60])/\1/g; b; }
      s/\\(.)/\1/g'
}`;

function adoptFunction(name: string): string {
  return String.raw`# "${name} adopt FOLDER" gives the service a restored world, and keeps the former one in the work folder.
adopt() {
  [ $# = 2 ] || refuse "Name the folder of the restored world: ${name} adopt restored"
  folder=$(realpath -m -- "$2")
  [ "$(dirname "$folder")" = "$(realpath "$work")" ] && [ -f "$folder/world.json" ] ||
    refuse "$2 isn't a world in $work, so nothing was changed. To see the service's world, run: ${name} status"
  ! grep -Eqs '"isSealed": ?true' "$folder/.from-backup.json" ||
    refuse "$2 is a trial, which has no backup and calls nothing outside. Restore again with --replace."
  [ "$(stat -c %d "$data" 2>/dev/null || stat -c %d .)" = "$(stat -c %d .)" ] && [ ! -L "$data" ] ||
    refuse "$data is a link or a disk of its own, so nothing was changed. Stop the service, and move the files by hand."
  "$0" down --data "$folder" >/dev/null 2>&1 || true
  systemctl stop ${name}
  former=$work/replaced-$(date -u +%Y%m%d-%H%M%S)
  [ ! -e "$data" ] || mv -T "$data" "$former"
  mv -T "$folder" "$data"
  sync "$work" "$(dirname "$data")"
  systemctl start ${name}
  echo "The service starts the restored world. Watch it with: ${name} status"
  [ ! -e "$former" ] || echo "The former world is in $former. Erasures don't reach it, so delete it soon."
  exit
}`;
}
