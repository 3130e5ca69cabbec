// Writes the script that installs a shipped project on a Debian server, and each later change of it.
//
// `ship.ts` uploads a release, and runs the script as root. Every step is safe to repeat.
// 1. The page changes only after the world has taken the rules.
// 2. Only `--new` founds a world, and only with an empty bucket. Players reach it once it has a backup.
// 3. Only `--replace` restores a world.
// 4. A failed restart puts the former program, unit and secrets back.
import { BACKUP_KEY } from '../../adapters/buckets/backup-key.ts';
import { FOUND_FILE } from '../backup/empty-machine.ts';
import { shellWord } from '../../base/shell-word.ts';
import { SERVER_PACKAGES } from './packages.ts';
import { pageFolder, type Project } from './project.ts';
import { PROXY_STEPS } from './proxy-steps.ts';
import { WRAPPER } from './wrapper.ts';

export const INSTALLER = 'install.sh';
/** A restore of a large world replays many entries. The wait ends sooner if the service fails. */
const START_SECONDS_MAX = 3_600;
/** Few players leave a page open for longer. The first ship after that removes a file that the page has dropped. */
const DROPPED_DAYS_MAX = 7;

export interface Server {
  readonly domain: string;
  readonly backup: string;
  readonly proxy: 'caddy' | 'nginx';
}

export function installerScript(project: Project, server: Server): string {
  const { name, worldFile, needsGit } = project;
  const { domain, backup, proxy } = server;
  // The Node.js that the servers fetch needs libatomic1.
  const packages = ['ca-certificates libatomic1 nodejs npm', needsGit && 'git', PROXY_PACKAGES[proxy]]
    .filter(Boolean)
    .join(' ');
  return String.raw`#!/bin/sh
# Installs ${name} on a Debian server, or ships a change to it. The command "world ship" runs this as root, in an
# uploaded release. New secrets arrive on standard input. It's safe to run again.
set -eu
# A lost connection must not stop it between the rules and the page.
trap '' HUP PIPE
umask 022
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
name=${name}
domain=${domain}
console=${project.console ?? ''}
backup=${shellWord(backup)}
packages='${packages}'
world=${worldFile}
page=${pageFolder(name)}
data=/var/lib/$name
unit=/etc/systemd/system/$name.service
release=$(dirname "$(dirname "$(realpath "$0")")")
options=" $* "
# This folder has the next secrets. It's in memory, and only root reads it.
next=/run/$name.ship

${[BASICS, CHECKS, packageSteps(project), SERVICE_STEPS, WORLD_STEPS, PROXY_STEPS[proxy], PAGE_STEP, PRUNE].join('\n\n')}

exec 9>"/run/$name.lock"
flock -n 9 || refuse "Another ship is running on this server. Wait until it has ended, and ship again."
trap tidy EXIT
check_server
install -d -m 700 "$next"
merge_secrets
install_system
install_packages </dev/null
if has_world; then continue_world; else open_world; fi
install -m 755 "$release/deploy/${WRAPPER}" "/usr/local/bin/$name"
keep_backup
open_proxy
carry_page
say "Publishing the rules ..."
# Your tests have run on your computer, which has their tools.
run publish "$world" --no-tests ||
  fail "The publish didn't succeed, so players keep the former page. Follow the lines above, and ship again."
point "/srv/$name" "$release/project"
point "$page" "$release/page"
`;
}

const PROXY_PACKAGES = { caddy: 'caddy', nginx: 'nginx certbot python3-certbot-nginx' } as const;

const BASICS = String.raw`say() { echo "$1" >&2 || true; }
refuse() { say "$1"; exit 2; }
fail() { say "$1"; exit 1; }
is_given() { case $options in *" $1 "*) ;; *) return 1 ;; esac; }
has_world() { [ -f "$data/world.json" ]; }
as_user() { setpriv --reuid "$name" --regid "$name" --init-groups env HOME="/var/cache/$name" "$@" 9>&-; }
run() {
  BLUEMARBLE_PROJECT=$release/project BLUEMARBLE_SECRETS=$next/env sh "$release/deploy/${WRAPPER}" "$@" 9>&-
}
# Prints an expression of the JSON on standard input.
field() { node -p "const it = JSON.parse(fs.readFileSync(0, 'utf8')); $1" 2>/dev/null; }
# These two replace a file or a link at once, so a crash leaves the former one or the new one.
put() { install -D -m "$1" "$2" "$3.next" && sync "$3.next" && mv -T "$3.next" "$3"; }
point() { mkdir -p "$(dirname "$1")" && ln -sfT "$2" "$1.next" && mv -T "$1.next" "$1" && sync "$(dirname "$1")"; }
running_project() { readlink -e "/proc/$(systemctl show -P MainPID "$name")/cwd"; }`;

const CHECKS = String.raw`check_server() {
  [ -d /run/systemd/system ] && command -v apt-get >/dev/null ||
    refuse "This server lacks systemd or apt, so nothing was installed. Use Debian 12 or later."
  home=$(getent passwd "$name" | cut -d: -f6)
  program=$(command -v "$name" || true)
  case $name in caddy | nginx | node | npm | certbot | html) program=taken ;; esac
  [ -z "$home" -o "$home" = "/var/cache/$name" ] && [ -z "$program" -o "$program" = "/usr/local/bin/$name" ] &&
    [ ! -e "/lib/systemd/system/$name.service" ] ||
    refuse "The server has another use for the name $name. Change it in package.json, and run: bluemarble world deploy"
  for link in "/srv/$name" "$page"; do
    [ -L "$link" ] || [ ! -e "$link" ] ||
      refuse "$link was installed by hand, so nothing was changed. Stop the service, move that folder away, and ship again."
  done
}

# Keeps the server's lines, apart from those that arrive now.
merge_secrets() {
  cat >"$next/given"
  cat "/etc/$name.env" >"$next/former" 2>/dev/null || true
  awk -F= 'FILENAME == ARGV[1] { given[$1]; next } !($1 in given)' "$next/given" "$next/former" >"$next/env"
  cat "$next/given" >>"$next/env"
}

# Makes $1 the backup option in UP_OPTIONS, and keeps your own options.
set_up_options() {
  own=$(sed -n 's/^UP_OPTIONS=//p' "$next/env" | tail -n 1 | sed -E "s/^[\"'](.*)[\"']$/\1/; s/ *--backup[ =][^ ]+| *--existing| *--replace//g")
  sed -i '/^UP_OPTIONS=/d' "$next/env"
  printf 'UP_OPTIONS=%s\n' "$own $1" | sed 's/= */=/' >>"$next/env"
}`;

function packageSteps({ install }: Project): string {
  return String.raw`install_system() {
  missing=
  for package in $packages; do
    case $package in nodejs | npm) ! command -v npm >/dev/null || continue ;; esac
    dpkg-query -s "$package" 2>/dev/null | grep -q '^Status: .* installed' || missing="$missing $package"
  done
  if [ -n "$missing" ]; then
    say "Installing$missing ..."
    export DEBIAN_FRONTEND=noninteractive
    { dpkg --force-confold --configure -a; apt-get update -qq &&
      apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold $missing
    } >"$next/log" 2>&1 9>&- || fail "$(tail "$next/log")
Debian's packages weren't installed. Correct that, and ship again."
  fi
  getent passwd "$name" >/dev/null || useradd --system --user-group --home-dir "/var/cache/$name" "$name"
  install -d -o "$name" -g "$name" "/var/cache/$name"
}

# npm leaves out the packages that Debian's Node.js is too old for, so it runs on the servers' own.
install_packages() {
  say "Installing the project's packages ..."
  chown -R "$name:$name" "$release/project"
  cd "$release/project"
  : >"$next/log"
  node=$(as_user node -p "require('../launcher/bin/find-node.cjs').findNode()") &&
    as_user PATH="$(dirname "$node"):$PATH" npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false \
      sh -c ${shellWord(install)} >"$next/log" 2>&1 ||
    fail "$(tail -n 20 "$next/log")
The project's packages weren't installed, so the game stays as it was. Correct that, and ship again."
  cd /
  chown -R "root:$name" "$release/project"
  chmod -R g+rX,go-w "$release/project"
  chmod 750 "$release/project"
  sync -f "$release"
}`;
}

const SERVICE_STEPS = String.raw`start_service() {
  systemctl stop "$name" 2>/dev/null || true
  point "/srv/$name" "$1"
  put 644 "$2" "$unit"
  put 600 "$3" "/etc/$name.env"
  systemctl daemon-reload
  systemctl enable --quiet --now "$name"
}

# Shows the service's lines until it serves players. Returns 1 if it ends first.
await_service() {
  started=$(systemctl show -P InvocationID "$name")
  shown=0
  for _ in $(seq ${START_SECONDS_MAX}); do
    sleep 1
    state=$(systemctl show -P SubState "$name")$(systemctl show -P InvocationID "$name")
    journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$started" >"$next/log"
    tail -n "+$((shown + 1))" "$next/log" >&2 || true
    shown=$(wc -l <"$next/log")
    [ "$state" = "running$started" ] || return 1
    ! grep -q 'ready in ' "$next/log" || return 0
  done
  return 1
}

# Prints why the running service can't take this release.
restart_reason() {
  diff -rq "$1/node_modules/bluemarble" "$release/project/node_modules/bluemarble" >/dev/null 2>&1 ||
    echo "another release of BlueMarble"
  for package in ${SERVER_PACKAGES.join(' ')}; do
    [ ! -d "$release/project/node_modules/$package" ] || [ -d "$1/node_modules/$package" ] || echo "the package $package"
  done
  cmp -s "$release/deploy/$name.service" "$unit" || echo "a changed unit"
  [ "$(grep -v ^UP_OPTIONS= "$next/env" | sort)" = "$(grep -v ^UP_OPTIONS= "$next/former" | sort)" ] || echo "new secrets"
}`;

const WORLD_STEPS = String.raw`# Prints "empty" or "used". Ends the script if the bucket can't be read.
bucket_state() {
  run backup --list "$backup" --json >"$next/list" || true
  keys='AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY'
  ! grep -q ${BACKUP_KEY} "$next/list" || keys=${BACKUP_KEY}
  field "it.timelines.length + it.fileBytes === 0 ? 'empty' : 'used'" <"$next/list" ||
    refuse "The server can't read the bucket, so the game stays as it was. To send another key, add: --secret $keys"
}

open_world() {
  state=$(bucket_state)
  if [ "$state" = used ]; then
    is_given --replace ||
      refuse "$backup has a world, and $domain doesn't point at this server, so nothing was restored. If the old server is lost, point $domain here. Behind a proxy, add --replace."
    say "This server has no world, and the bucket has one. Restoring it ..."
    set_up_options "--backup $backup --replace"
  else
    is_given --new ||
      refuse "Neither this server nor $backup has a world. Check that address. To found a new world, add --new."
    say "Founding a new world ..."
    set_up_options ''
    install -d -m 700 -o "$name" -g "$name" "$data"
    touch "$data/${FOUND_FILE}"
  fi
  start_service "$release/project" "$release/deploy/$name.service" "$next/env"
  is_up=yes
  await_service || is_up=
  # The permission counts for this start alone.
  sed -i '/^UP_OPTIONS=/s/ --replace//' "$next/env" "/etc/$name.env"
  [ -n "$is_up" ] || {
    systemctl disable --quiet --now "$name"
    fail "The world didn't start. Follow the lines above, and ship again."
  }
}

continue_world() {
  [ ! -s "$next/given" ] || bucket_state >/dev/null
  if running=$(running_project); then
    reason=$(restart_reason "$running" | paste -sd, | sed 's/,/, /g')
    if ! is_given --restart; then
      [ -z "$reason" ] ||
        refuse "Nothing was shipped, because the world must restart for $reason. Players then reconnect. Add --restart."
      return
    fi
  elif [ -L "$page" ] && ! is_given --restart; then
    refuse "Nothing was shipped, because the service is stopped. If it may run again, add --restart."
  fi
  say "Starting the service with the published rules ..."
  former=$(readlink -e "/srv/$name" || true)
  cp "$unit" "$next/unit" 2>/dev/null || former=
  grep -q '^UP_OPTIONS=.*--backup' "$next/env" || set_up_options --existing
  start_service "$release/project" "$release/deploy/$name.service" "$next/env"
  await_service && return
  [ -n "$former" ] || fail "The world didn't start. Follow the lines above, and ship again."
  start_service "$former" "$next/unit" "$next/former"
  await_service || fail "The world starts with neither release. Follow the lines above, and ship again."
  fail "The world didn't start with this release, so the former one runs again. Follow the lines above."
}

# On an empty disk, the service restores the bucket in UP_OPTIONS. So that must be the world's own.
keep_backup() {
  run status --json >"$next/status" || true
  used=$(field "it.backup?.to ?? ''" <"$next/status") ||
    fail "The world doesn't answer. Look at it with: journalctl -u $name. Then ship again."
  [ -z "$used" ] || [ "$used" = "$backup" ] ||
    refuse "The world backs up to $used, but your project names $backup. Move it with \"$name backup --to\". Or give its address to \"world deploy server\" in your project."
  if [ -z "$used" ]; then
    # Otherwise the backup's key would exist only on this server, and be lost with it.
    grep -q '^${BACKUP_KEY}=' "$next/env" ||
      refuse "The world has no backup, and this server has no key for one. To make that key, add --new --restart."
    # The bucket may have another world, or an old state of this one.
    set_up_options --existing
    put 600 "$next/env" "/etc/$name.env"
    run backup --to "$backup" || fail "The world has no backup yet. Follow the lines above, and ship again."
  fi
  set_up_options "--backup $backup"
  put 600 "$next/env" "/etc/$name.env"
  [ "$(field it.hasOneCopy <"$next/status")" != true ] ||
    say "This world has one copy, so a damaged disk needs the backup. A ship to a new server restores it."
}`;

const PAGE_STEP = String.raw`# Prepares the new page for players who have the former one.
# 1. An unchanged file keeps its time, and so its ETag. Browsers then keep their copy.
# 2. Open pages still load the former chunks. So a dropped file stays if it's in a folder or has a digit in its name.
#    Its mark in "dropped" has the time of the ship that dropped it.
carry_page() (
  cd -P "$page" 2>/dev/null || exit 0
  find . -type f -exec sh -c '
    for file; do
      new=$0/page/$file
      mark=$0/dropped/$file
      if [ -e "$new" ]; then
        ! cmp -s "$file" "$new" || touch -r "$file" "$new"
        continue
      fi
      case $file in *.html | ./.well-known/*) continue ;; ./*/* | *[0-9]*) ;; *) continue ;; esac
      [ -z "$(find "../dropped/$file" -mtime +${DROPPED_DAYS_MAX - 1} 2>/dev/null)" ] || continue
      mkdir -p "$(dirname "$new")" "$(dirname "$mark")" 2>/dev/null && ln "$file" "$new" || continue
      touch -r "../dropped/$file" "$mark" 2>/dev/null || touch "$mark"
    done' "$release" {} +
  sync -f "$release"
)`;

const PRUNE = String.raw`# Keeps the releases that the service runs, that it starts next, and that has the page.
# A release that another ship is uploading has no mark yet.
tidy() {
  rm -rf "$next"
  touch "$release/tried"
  kept=$(running_project 2>/dev/null || true; readlink -e "/srv/$name" "$page" || true)
  for each in "/srv/$name.releases"/*; do
    [ -e "$each/tried" ] || [ -n "$(find "$each" -maxdepth 0 -mtime +0)" ] || continue
    case $kept in *"$each/"*) ;; *) rm -rf "$each" ;; esac
  done
}`;
