// Writes the installer's steps that give Caddy or nginx the game's site, and keep that proxy running.
//
// `installer.ts` includes them, and defines their variables and helpers. A file that the proxy refuses is put back.
import { CADDY_SITE } from './caddy.ts';
import { dropMissingIpv6, WORKER_CONNECTIONS_MAX, WORKER_FILES_MAX } from './nginx.ts';

/** A reload can end players' connections, so an unchanged site gets none. */
const SITE_STEP = String.raw`# Installs the site $1 as $2, if the command $3 accepts it. Then it reloads the service $4.
put_site() {
  if cmp -s "$1" "$2" && [ ! -e "/run/$name.reload" ] && systemctl is-active --quiet "$4"; then return; fi
  touch "/run/$name.reload"
  rm -f "$next/site"
  cp "$2" "$next/site" 2>/dev/null || true
  put 644 "$1" "$2"
  $3 >"$next/log" 2>&1 && systemctl enable --quiet "$4" && systemctl reload-or-restart "$4" || {
    if [ -e "$next/site" ]; then put 644 "$next/site" "$2"; else rm "$2"; fi
    fail "$(tail -n 5 "$next/log")
$4 didn't take the site, so the rules and the page stay as they were. See why with: journalctl -u $4"
  }
  rm "/run/$name.reload"
}`;

const RESTART_STEP = String.raw`# Debian's unit for the proxy $1 doesn't restart it after a crash. Your own override.conf comes later, and wins.
keep_running() {
  printf '%s\n' '[Unit]' StartLimitIntervalSec=0 '[Service]' Restart=on-failure RestartSec=1 OOMPolicy=continue >"$next/restart"
  put 644 "$next/restart" "/etc/systemd/system/$1.service.d/bluemarble.conf"
  systemctl daemon-reload
}`;

/** Each text defines `open_proxy`. */
export const PROXY_STEPS: Readonly<Record<'caddy' | 'nginx', string>> = {
  caddy: String.raw`${SITE_STEP}

${RESTART_STEP}

open_proxy() {
  main=/etc/caddy/Caddyfile
  line='import /etc/caddy/sites/*.caddy'
  # Debian's own file serves only a welcome page. Yours is kept.
  if ! grep -qxF "$line" "$main"; then
    if dpkg --verify caddy | grep -q "$main"; then printf '\n%s\n' "$line" >>"$main"; else echo "$line" >"$main"; fi
  fi
  put_site "$release/deploy/${CADDY_SITE}" "/etc/caddy/sites/$name.caddy" "caddy adapt --config $main" caddy
  keep_running caddy
}`,
  nginx: String.raw`${SITE_STEP}

${RESTART_STEP}

# Each player takes two connections, and Debian allows 768 for each core. Your own limits from 10,000 on are kept.
raise_limits() {
  main=/etc/nginx/nginx.conf
  sed -E 's/^([^#]*worker_connections\s+)[0-9]{1,4};/\1${WORKER_CONNECTIONS_MAX};/
    s/^([^#]*worker_rlimit_nofile\s+)[0-9]{1,4};/\1${WORKER_FILES_MAX};/' "$main" >"$next/main"
  nginx -T 2>/dev/null | grep -q '^[^#]*worker_rlimit_nofile' || sed -i '1i worker_rlimit_nofile ${WORKER_FILES_MAX};' "$next/main"
  put_site "$next/main" "$main" "nginx -t" nginx
}

open_proxy() {
  for site in "$domain" $console; do
    [ -e "/etc/letsencrypt/live/$site/fullchain.pem" ] ||
      certbot certonly --nginx -d "$site" --deploy-hook 'nginx -s reload' --non-interactive --agree-tos \
        --register-unsafely-without-email 9>&- || fail "certbot got no certificate. Point $site here, open port 80, and ship again."
  done
  ${dropMissingIpv6('"$release/deploy/nginx.conf"')}
  put_site "$release/deploy/nginx.conf" "/etc/nginx/conf.d/$name.conf" "nginx -t" nginx
  raise_limits
  keep_running nginx
}`,
};
