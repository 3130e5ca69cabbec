// Builds the root file system of a small Debian server from Debian's mirror, and keeps it in the user's cache.
//
// `debian-server.ts` boots copies of it. They have no network, so apt finds its packages in a folder.
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** A rented server has the first five. npm brings 400 packages, which would take each test a minute. */
const INSTALLED = 'systemd-sysv,dbus,openssh-server,sudo,apt-utils,npm,pebble';
/** The installer must install these by itself. */
const OFFERED = 'caddy libatomic1 nginx certbot python3-certbot-nginx';
const OFFER = `mkdir -p /opt/debian/partial && cd /opt/debian &&
  apt-get install -qq --download-only --no-install-recommends -o Dir::Cache::archives=/opt/debian ${OFFERED} &&
  apt-ftparchive packages . >Packages && echo "deb [trusted=yes] file:/opt/debian ./" >/etc/apt/sources.list`;
const RECIPE = [
  '--quiet',
  '--variant=apt',
  `--include=${INSTALLED}`,
  '--dpkgopt=force-unsafe-io',
  '--dpkgopt=path-exclude=/usr/share/doc/*',
  `--customize-hook=chroot "$1" sh -c '${OFFER}'`,
  'bookworm',
];

/** Returns the image's folder. The first call on a machine takes about a minute. */
export async function debianImage(): Promise<string> {
  const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'bluemarble');
  const image = join(cache, `debian-${hash('sha256', RECIPE.join()).slice(0, 8)}`);
  if (existsSync(image)) return image;
  const draft = `${image}.${process.pid}`;
  mkdirSync(cache, { recursive: true });
  try {
    // Its mounts end with the namespace, so nothing of this machine lies in a draft that gets removed.
    await promisify(execFile)('unshare', ['--mount', 'mmdebstrap', ...RECIPE, draft, 'http://deb.debian.org/debian']);
    if (!existsSync(image)) renameSync(draft, image);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return image;
}
