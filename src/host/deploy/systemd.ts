// Writes the systemd unit that runs a game on a machine.
import { FOUND_FILE } from '../backup/empty-machine.ts';
import { OUT, PLAYERS_PORT, type Project, upWords } from './project.ts';
import { WRAPPER } from './wrapper.ts';

export function systemdUnit(project: Project): string {
  const { name, install, worldFile } = project;
  return `# Runs ${name} on this machine. \`bluemarble world ship\` installs this unit.
# To do it by hand, install Node.js, copy the project to /srv/${name}, and run there as root:
#
#   ${install}
#   useradd --system --home-dir /var/cache/${name} ${name}
#   install -d -m 700 -o ${name} /var/lib/${name} && touch /var/lib/${name}/${FOUND_FILE}    # only for a new world
#   cp ${OUT}/${name}.service /etc/systemd/system/ && systemctl enable --now ${name}
#   install ${OUT}/${WRAPPER} /usr/local/bin/${name}
#   ${name} status
#
# A start runs only published code. To publish changed features, copy the project here again, and run:
#
#   ${name} publish ${worldFile}
#
# The world listens on 127.0.0.1:${PLAYERS_PORT}, for a proxy: run \`bluemarble world deploy caddy\`.
# A further machine gets the same project and unit. Before its first start, copy the end of the line that
# \`bluemarble world invite\` has printed into /etc/${name}.env:
#
#   UP_OPTIONS=--join 10.0.0.1 --token bm1...
[Unit]
Description=${name}, a BlueMarble world
After=network-online.target time-sync.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
User=${name}
WorkingDirectory=/srv/${name}
StateDirectory=${name}
StateDirectoryMode=0700
# This is the user's home. If the machine's Node.js is too old, the first start downloads a newer one there.
CacheDirectory=${name}
# Put secrets into this file, such as AWS_SECRET_ACCESS_KEY, and let only root read it.
# Further options of \`up\` go into its UP_OPTIONS. With \`--backup ADDRESS\` there, an empty disk restores
# the world. Otherwise it refuses to start.
EnvironmentFile=-/etc/${name}.env
ExecStart=/usr/bin/env node_modules/.bin/bluemarble ${upWords(project, `/var/lib/${name}`).join(' ')} --service $UP_OPTIONS
# The supervisor hands its logs over, and then ends its nodes.
KillMode=mixed
TimeoutStopSec=30
# If the kernel kills one node for its memory, the supervisor restarts that node, and the others go on.
OOMPolicy=continue
# \`journalctl -u ${name}\` says why a start has failed.
Restart=on-failure
RestartSec=5
LimitNOFILE=65536
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
# The world can back up only into a folder that is listed here.
ReadWritePaths=-/var/backups/${name}

[Install]
WantedBy=multi-user.target
`;
}
