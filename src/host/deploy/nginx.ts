// Writes the configuration with which nginx ends players' TLS, serves the page, and passes only players' paths on.
import { INNER_NETWORKS } from '../../adapters/node/http/player-address.ts';
import {
  CONSOLE_PORT,
  gatewayAddresses,
  OUT,
  PACKED_ENCODINGS,
  PACKED_FILES,
  pageFolder,
  PLAYERS_PATHS,
  type Project,
} from './project.ts';

/** Each player takes two of a worker's connections, and Debian allows 768. Unused ones take about 0.4 kB each. */
export const WORKER_CONNECTIONS_MAX = 32_768;
/** A connection that serves the page also opens a file. */
export const WORKER_FILES_MAX: number = 2 * WORKER_CONNECTIONS_MAX;
const PAGE_HEADERS = 'add_header Cache-Control no-cache;\nadd_header X-Content-Type-Options nosniff;';

export function nginxSite(project: Pick<Project, 'name' | 'topology' | 'console'>, domain: string): string {
  const { name, topology } = project;
  const variable = `$${name.replaceAll('-', '_')}`;
  const page = `root ${pageFolder(name)};
# Browsers ask before they use their copy, so a reload shows a shipped page.
${PAGE_HEADERS}
# A page without a bundler keeps the names of its TypeScript files.
location ~ \\.(ts|mjs)$ { types {} default_type text/javascript; }
# The browser unpacks Unity's compressed builds.
${Object.entries(PACKED_ENCODINGS).map(packedLocation).join('\n')}
location / { try_files $uri $uri/ =404; }`;
  return `# Serves the page of ${name} at https://${domain}, and its world at wss://${domain}/v1/ws.
# On each machine of the world, copy your built page to ${pageFolder(name)}, and run as root:
#
#   certbot certonly --nginx -d ${domain} --deploy-hook 'nginx -s reload'
#   cp ${OUT}/nginx.conf /etc/nginx/conf.d/${name}.conf
#   ${dropMissingIpv6(`/etc/nginx/conf.d/${name}.conf`)}
#   nginx -t && nginx -s reload
#
# If several machines share that name, certbot needs a DNS plugin in place of --nginx.
# In /etc/nginx/nginx.conf, set worker_connections ${WORKER_CONNECTIONS_MAX} and worker_rlimit_nofile ${WORKER_FILES_MAX}.
# Debian doesn't restart nginx after a crash. Add Restart=on-failure with: systemctl edit nginx

# A load balancer in your network names the player last in X-Forwarded-For.
geo ${variable}_inner {
${INNER_NETWORKS.map((network) => `  ${network} yes;`).join('\n')}
}
map "${variable}_inner $http_x_forwarded_for" ${variable}_player {
  "~^yes (?:.*[ ,])?([^ ,]+)$" $1;
  default $remote_addr;
}

upstream ${name} {
  # A player stays with one gateway, and gets the next one while it is down.
  hash ${variable}_player consistent;
${gatewayAddresses(topology)
  .map((address) => `  server ${address} fail_timeout=1s;`)
  .join('\n')}
}

server {
${httpsAt(domain)}

  # A load balancer asks here, because nginx also answers while this machine's nodes are down.
  location = /readyz { proxy_pass http://${name}; proxy_next_upstream error timeout http_503; access_log off; }
${nginxLocations(name, page).replaceAll(/^/gm, '  ')}
}
${project.console === undefined ? '' : consoleServer(project.console)}`;
}

function httpsAt(domain: string): string {
  return `  listen 443 ssl;
  listen [::]:443 ssl;
  server_name ${domain};
  ssl_certificate /etc/letsencrypt/live/${domain}/fullchain.pem;
  ssl_certificate_key /etc/letsencrypt/live/${domain}/privkey.pem;
  ssl_protocols TLSv1.2 TLSv1.3;`;
}

function consoleServer(domain: string): string {
  return `
# The staff's console has a name of its own, so no script of the game's page can act in it. Get its certificate first:
#
#   certbot certonly --nginx -d ${domain} --deploy-hook 'nginx -s reload'
server {
${httpsAt(domain)}

  location / {
    proxy_pass http://127.0.0.1:${CONSOLE_PORT};
    proxy_set_header Host $http_host;
    proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
    proxy_set_header X-Forwarded-Proto $scheme;
    # The addresses of sign-ins have one-time codes.
    access_log off;
  }
}
`;
}

/** A location with a header of its own inherits none. */
function packedLocation([ending, encoding]: readonly [string, string]): string {
  return String.raw`location ~ ${PACKED_FILES}\.${ending}$ {
${PAGE_HEADERS.replaceAll(/^/gm, '  ')}
  add_header Content-Encoding ${encoding};
  gzip off;
  types {}
  default_type application/octet-stream;
  location ~ \.js\.${ending}$ { default_type text/javascript; }
  location ~ \.wasm\.${ending}$ { default_type application/wasm; }
}`;
}

/** Returns a line for a shell. nginx doesn't start if it should listen on IPv6, and the kernel has none. */
export function dropMissingIpv6(site: string): string {
  return String.raw`[ -e /proc/net/if_inet6 ] || sed -i '/^ *listen \[::\]/d' ${site}`;
}

/** Returns the block that sends a browser from HTTP to HTTPS. */
export function nginxRedirect(domain: string): string {
  return `
server {
  listen 80;
  # Let's Encrypt prefers IPv6 when it renews the certificate.
  listen [::]:80;
  server_name ${domain};
  location / { return 301 https://$host$request_uri; }
}
`;
}

/** `rest` handles all other paths. The manual shows this block, too. */
export function nginxLocations(upstream: string, rest: string = 'location / { return 404; }'): string {
  return `location ~ ${PLAYERS_PATHS} {
  proxy_pass http://${upstream};
  proxy_http_version 1.1;
  proxy_set_header Upgrade $http_upgrade;
  proxy_set_header Connection $http_connection;
  proxy_set_header Host $http_host;
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_set_header X-Forwarded-Proto $scheme;
  proxy_read_timeout 1h;
  # The addresses of log-ins have one-time codes.
  access_log off;
}
${rest}`;
}
