// Starts SeaweedFS, a real S3 server, with one bucket and one key.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CreateBucketCommand, PutBucketVersioningCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { findProgram, freePorts, startedEngine, startServer } from '../../src/adapters/servers/server-process.ts';

const KEY = { accessKeyId: 'test-key', secretAccessKey: 'test-secret' };
const PORTS = ['master', 'volume', 'filer', 's3'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);

/** Give this to every process that uses the server. The client then looks for no other key. */
export const S3_ENV = {
  AWS_ACCESS_KEY_ID: KEY.accessKeyId,
  AWS_SECRET_ACCESS_KEY: KEY.secretAccessKey,
  AWS_EC2_METADATA_DISABLED: 'true',
};

/** These options skip a test on a machine without SeaweedFS. In CI it fails instead. */
export const withS3 = {
  skip:
    findProgram('weed') === undefined && process.env['REQUIRE_ENGINES'] === undefined
      ? 'SeaweedFS is not installed: put its `weed` on the PATH'
      : false,
};

/** `host` is an address of this machine, at which the server offers S3. */
export async function startS3({ host = '127.0.0.1' } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'bm-s3-'));
  const free = await freePorts(PORTS.length);
  const ports = Object.fromEntries(PORTS.map((name, at) => [name, free[at]]));
  const credentials = [{ accessKey: KEY.accessKeyId, secretKey: KEY.secretAccessKey }];
  const identities = [{ name: 'test', credentials, actions: ['Admin', 'Read', 'List', 'Write'] }];
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
  const settings = {
    ...ports,
    dir: folder,
    ip: '127.0.0.1',
    s3: true,
    's3.ip.bind': host,
    's3.config': 's3.json',
    's3.port.iceberg': 0,
    'master.peers': 'none',
    'master.telemetry': false,
    'master.volumeSizeLimitMB': 256,
    'volume.max': 32,
    'volume.minFreeSpace': 0,
    'volume.preStopSeconds': 0,
  };
  const endpoint = `http://${host}:${ports['s3.port']}`;
  const client = new S3Client({
    endpoint,
    credentials: KEY,
    region: 'us-east-1',
    forcePathStyle: true,
    maxAttempts: 1,
  });
  const isReady = async () => {
    await client.send(new CreateBucketCommand({ Bucket: 'backups' })).catch(() => {});
    const probe = new PutObjectCommand({ Bucket: 'backups', Key: 'ready', Body: new Uint8Array(100_000) });
    return client.send(probe).then(Boolean, () => false);
  };
  const args = ['server', ...Object.entries(settings).map(([name, value]) => `-${name}=${value}`)];
  const addressOf = (prefix: string) => `s3://backups/${prefix}?endpoint=${endpoint}`;
  const server = await startedEngine({ address: addressOf('world') }, [
    () => startServer({ name: 'SeaweedFS', file: findProgram('weed') ?? 'weed', args, folder, isReady }),
  ]);
  return {
    ...server,
    addressOf,
    async enableVersioning() {
      await client.send(
        new PutBucketVersioningCommand({ Bucket: 'backups', VersioningConfiguration: { Status: 'Enabled' } }),
      );
    },
    /** Ends the server, and deletes all that it has. */
    async stop() {
      client.destroy();
      await server.crash();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
