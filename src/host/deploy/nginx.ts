// Writes the configuration with which nginx ends players' TLS, serves the page, and passes only players' paths on.
import { gatewayAddresses, OUT, pageFolder, PLAYERS_PATHS, type Project } from './project.ts';

export function nginxSite({ name, topology }: Pick<Project, 'name' | 'topology'>, domain: string): string {
  const page = `root ${pageFolder(name)};
# Browsers ask before they use their copy, so a reload shows a shipped page.
add_header Cache-Control no-cache;
add_header X-Content-Type-Options nosniff;
# A page without a bundler keeps the names of its TypeScript files.
location ~ \\.(ts|mjs)$ { types {} default_type text/javascript; }
location / { try_files $uri $uri/ =404; }`;
  return `# Serves the page of ${name} at https://${domain}, and its world at wss://${domain}/v1/ws.
# On each machine of the world, copy your built page to ${pageFolder(name)}, and run as root:
#
#   certbot certonly --nginx -d ${domain} --deploy-hook 'nginx -s reload'
#   cp ${OUT}/nginx.conf /etc/nginx/conf.d/${name}.conf && nginx -t && nginx -s reload
#
# If several machines share that name, certbot needs a DNS plugin in place of --nginx.
# Each player takes two connections. Raise worker_connections and worker_rlimit_nofile in /etc/nginx/nginx.conf to fit.
upstream ${name} {
  # A player stays with one gateway, and gets the next one while it is down.
  hash $remote_addr consistent;
${gatewayAddresses(topology)
  .map((address) => `  server ${address} fail_timeout=1s;`)
  .join('\n')}
}

server {
  listen 443 ssl;
  server_name ${domain};
  ssl_certificate /etc/letsencrypt/live/${domain}/fullchain.pem;
  ssl_certificate_key /etc/letsencrypt/live/${domain}/privkey.pem;
  ssl_protocols TLSv1.2 TLSv1.3;

  # A load balancer asks here, because nginx also answers while this machine's nodes are down.
  location = /readyz { proxy_pass http://${name}; proxy_next_upstream error timeout http_503; access_log off; }
${nginxLocations(name, page).replaceAll(/^/gm, '  ')}
}
`;
}

/** Returns the block that sends a browser from HTTP to HTTPS. */
export function nginxRedirect(domain: string): string {
  return `
server {
  listen 80;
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
