// Writes the site with which Caddy gets a certificate, serves the game's page, and passes players' paths on.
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

export const CADDY_SITE = 'Caddyfile';

export function caddySite(project: Pick<Project, 'name' | 'topology' | 'console'>, domain: string): string {
  const { name, topology } = project;
  const encodings = Object.entries(PACKED_ENCODINGS).map(
    ([ending, encoding]) => `		@${ending} path_regexp ${PACKED_FILES}\\.${ending}$
		header @${ending} Content-Encoding ${encoding}`,
  );
  return `# Serves the page of ${name} at https://${domain}, and its world at wss://${domain}/v1/ws.
# \`bluemarble world ship\` installs this file. To do it by hand, copy your built page to ${pageFolder(name)}, and run as root:
#
#   cp ${OUT}/${CADDY_SITE} /etc/caddy/Caddyfile && systemctl reload caddy
#
# Debian doesn't restart Caddy after a crash. Add Restart=on-failure with: systemctl edit caddy
${domain} {
	@world path_regexp ${PLAYERS_PATHS}|^/readyz$
	handle @world {
		# A load balancer in your network names the player last in X-Forwarded-For.
		@balanced {
			remote_ip ${INNER_NETWORKS.join(' ')}
			header X-Forwarded-For *
		}
		route {
			request_header Balanced-By {remote_host}
			request_header @balanced Balanced-By {header.X-Forwarded-For}
			request_header Balanced-By ^.*[,\\s](.+)$ $1
			request_header -X-Forwarded-Proto
			request_header -X-Forwarded-Host
			reverse_proxy ${gatewayAddresses(topology).join(' ')} {
				# Caddy adds its peer to X-Forwarded-For. Gateways read further only if --trust-proxy names that peer.
				trusted_proxies 0.0.0.0/0 ::/0
				# A player stays with one gateway, and gets the next one while it is down.
				lb_policy header Balanced-By
				lb_try_duration 3s
				fail_duration 1s
			}
		}
	}
	handle {
		root * ${pageFolder(name)}
		encode gzip
		# Browsers ask before they use their copy, so a reload shows a shipped page.
		header Cache-Control no-cache
		header X-Content-Type-Options nosniff
		# A page without a bundler keeps the names of its TypeScript files.
		@script path *.ts
		header @script Content-Type "text/javascript; charset=utf-8"
		# The browser unpacks Unity's compressed builds.
${encodings.join('\n')}
		@packedScript path *.js.br *.js.gz
		header @packedScript Content-Type text/javascript
		@packedWasm path *.wasm.br *.wasm.gz
		header @packedWasm Content-Type application/wasm
		@packedData path *.data.br *.data.gz *.symbols.json.br *.symbols.json.gz
		header @packedData Content-Type application/octet-stream
		file_server
	}
}
${project.console === undefined ? '' : consoleSite(project.console)}`;
}

function consoleSite(domain: string): string {
  return `
# The staff's console has a name of its own, so no script of the game's page can act in it.
${domain} {
	reverse_proxy 127.0.0.1:${CONSOLE_PORT}
}
`;
}
