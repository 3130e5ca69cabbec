// A bucket whose address names no region, against a stand-in for Amazon's regions on loopback.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import test, { type TestContext } from 'node:test';
import { S3Store } from '../../../src/adapters/buckets/s3.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { S3_ENV } from '../../support/s3-server.ts';

const [FIRST, HOME] = ['us-east-1', 'eu-central-1'];

/** It takes only requests that are signed for `HOME`. It refuses others with `status`, and names the region `named`. */
async function amazon(t: TestContext, status: number, named = HOME) {
  const regions: string[] = [];
  const server = createServer(async (request, response) => {
    const region = request.headers.authorization?.split('/')[2] ?? '';
    regions.push(region);
    await request.toArray();
    if (region === HOME) response.end();
    else response.writeHead(status, { 'x-amz-bucket-region': named }).end('<Error><Code>Elsewhere</Code></Error>');
  });
  const port = await freeBasePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  Object.assign(process.env, S3_ENV, { AWS_REGION: '', AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${port}` });
  const store = new S3Store({ bucket: 'backups', prefix: '', endpoint: undefined, region: undefined });
  t.after(() => (store.close(), void server.close()));
  return { regions, put: () => store.put('a', Uint8Array.of(1), t.signal) };
}

for (const status of [301, 307, 400])
  test(`after a refusal with ${status}, all requests go to the bucket's region`, async (t) => {
    const { regions, put } = await amazon(t, status);
    for (let times = 0; times < 3; times++) await put();
    assert.deepEqual(regions, [FIRST, HOME, HOME, HOME]);
  });

test('requests that begin together all reach the region', async (t) => {
  const { regions, put } = await amazon(t, 301);
  await Promise.all(Array.from({ length: 8 }, put));
  assert.equal(regions.filter((region) => region === HOME).length, 8);
});

test('a request follows only one redirect, and only to the name of another region', async (t) => {
  for (const [named, asked] of [
    ['eu-west-1', [FIRST, 'eu-west-1']],
    [FIRST, [FIRST]],
    ['no region', [FIRST]],
  ] as const) {
    const { regions, put } = await amazon(t, 301, named);
    await assert.rejects(put(), { name: 'Elsewhere' });
    assert.deepEqual(regions, asked);
  }
});
