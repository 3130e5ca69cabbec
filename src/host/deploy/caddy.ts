// Writes the site with which Caddy gets a certificate, serves the game's page, and passes players' paths on.
import { gatewayAddresses, OUT, pageFolder, PLAYERS_PATHS, type Project } from './project.ts';

export const CADDY_SITE = 'Caddyfile';

export function caddySite({ name, topology }: Pick<Project, 'name' | 'topology'>, domain: string): string {
  return `# Serves the page of ${name} at https://${domain}, and its world at wss://${domain}/v1/ws.
# \`bluemarble world ship\` installs this file. To do it by hand, copy your built page to ${pageFolder(name)}, and run as root:
#
#   cp ${OUT}/${CADDY_SITE} /etc/caddy/Caddyfile && systemctl reload caddy
${domain} {
	@world path_regexp ${PLAYERS_PATHS}|^/readyz$
	handle @world {
		reverse_proxy ${gatewayAddresses(topology).join(' ')} {
			# A player stays with one gateway, and gets the next one while it is down.
			lb_policy ip_hash
			lb_try_duration 3s
			fail_duration 1s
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
		file_server
	}
}
`;
}
