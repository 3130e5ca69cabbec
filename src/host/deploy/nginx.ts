// Writes the configuration with which nginx ends players' TLS, and passes only their paths to the gateways.
import { OUT, PLAYERS_PORT, type Project } from './project.ts';

export function nginxSite({ name, topology }: Pick<Project, 'name' | 'topology'>, domain: string): string {
  const gateways = topology.nodes.filter(({ kind }) => kind === 'region');
  return `# Lets players reach ${name} at wss://${domain}/v1/ws. Run as root, on each machine of the world:
#
#   certbot certonly --nginx -d ${domain} --deploy-hook 'nginx -s reload'
#   cp ${OUT}/nginx.conf /etc/nginx/conf.d/${name}.conf && nginx -t && nginx -s reload
#
# If several machines share that name, certbot needs a DNS plugin in place of --nginx.
# Each player takes two connections. Raise worker_connections and worker_rlimit_nofile in /etc/nginx/nginx.conf to fit.
upstream ${name} {
  # A player stays with one gateway, and gets the next one while it is down.
  hash $remote_addr consistent;
${gateways.map((_, at) => `  server 127.0.0.1:${PLAYERS_PORT + at} fail_timeout=1s;`).join('\n')}
}

server {
  listen 443 ssl;
  server_name ${domain};
  ssl_certificate /etc/letsencrypt/live/${domain}/fullchain.pem;
  ssl_certificate_key /etc/letsencrypt/live/${domain}/privkey.pem;
  ssl_protocols TLSv1.2 TLSv1.3;

  # A load balancer asks here, because nginx also answers while this machine's nodes are down.
  location = /readyz { proxy_pass http://${name}; proxy_next_upstream error timeout http_503; access_log off; }
${nginxLocations(name).replaceAll(/^/gm, '  ')}
}
`;
}

/** The manual shows this block, too. */
export function nginxLocations(upstream: string): string {
  return `location ~ ^/v1/(ws|calls|call/|log-in/) {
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
location / { return 404; }`;
}
