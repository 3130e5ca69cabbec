// The log of a group in a real etcd cluster, whose servers stand still, die, are full, or do not let us in.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Client, credentials } from '@grpc/grpc-js';
import { Etcd } from '../../../src/adapters/log/etcd.ts';
import { EtcdGateway } from '../../../src/adapters/log/etcd-gateway.ts';
import { EtcdMembers } from '../../../src/adapters/log/etcd-members.ts';
import { encodeUser } from '../../../src/adapters/log/etcd-grpc.ts';
import { issue } from '../../../src/adapters/pki/authority.ts';
import { etcd, startEtcd } from '../../../src/adapters/servers/etcd.ts';
import type { CommandLog, EngineAnswer, LogHead } from '../../../src/runtime/ports.ts';
import { authority } from '../../support/certificates.ts';
import { openCutLink } from '../../support/cut-link.ts';
import { withEngine } from '../../support/engines.ts';
import { testLogContract } from '../../support/log-contract.ts';
import { ask, ExternalLogCluster, propose } from '../../support/external-log-cluster.ts';
import { folderOf } from '../../support/real-world.ts';
import { forServersAlone } from '../../support/server-certificate.ts';
import { testTlsContract } from '../../support/tls-contract.ts';
import { waitUntil } from '../../support/wait-until.ts';

await withEngine(etcd, (started) => {
  const { address } = started;
  const servers = new Etcd(address);
  after(() => servers.close());
  let groups = 0;
  const open = (from: Etcd = servers): CommandLog => from.log('a world', `group-${(groups += 1)}`);
  testLogContract('etcd', open);
  const secured = new Etcd(started.secured);
  after(() => secured.close());
  testLogContract('etcd by TLS', () => open(secured));
  // Worlds that began without the driver of gRPC go on without it.
  const byGateway = new Etcd(
    '',
    'refused',
    new EtcdMembers(started.secured, 'refused', async (tls) => new EtcdGateway(tls)),
  );
  after(() => byGateway.close());
  testLogContract('etcd by its JSON gateway', () => open(byGateway));
  testTlsContract('etcd', started, async (at) => {
    const opened = new Etcd(at);
    return { why: () => whyNot(opened), close: () => opened.close() };
  });

  test('a certificate that has expired, and one of ours that is missing, are told of', async (t) => {
    const by = await authority();
    const proof = {
      authority: by.certificate,
      ...(await issue(by, { title: 'an old one', dnsName: 'localhost', days: -0.01 })),
    };
    const old = await startEtcd(folderOf(t), 1, {}, proof);
    t.after(() => old.crash());
    const unknown = started.secured.replace(/cert=.*/, '');
    for (const [at, sentence] of [
      [old.secured ?? '', 'its certificate has expired: renew it on the server'],
      [unknown, 'it takes no certificate of ours, or not this one'],
    ] as const) {
      const opened = new Etcd(at);
      t.after(() => opened.close());
      await waitUntil(`it says that ${sentence}`, async () => (await whyNot(opened))?.includes(sentence));
    }
  });

  test('a world is let in by its certificate or a password, where the servers have certificates for servers alone and no gateway', async (t) => {
    const by = await authority();
    const server = await forServersAlone(by, await issue(by, { title: 'a server', dnsName: 'localhost', days: 1 }));
    const folder = folderOf(t);
    const engine = await startEtcd(
      folder,
      1,
      { 'enable-grpc-gateway': false },
      { authority: by.certificate, ...server },
    );
    t.after(() => engine.crash());
    const world = await issue(by, { title: 'world', dnsName: 'world', days: 1 });
    const [cert, key] = [join(folder, 'world.crt'), join(folder, 'world.key')];
    writeFileSync(cert, world.certificate);
    writeFileSync(key, world.key, { mode: 0o600 });
    await addUsers(engine.address, { root: 'secret', world: 'right' });
    const own = new URLSearchParams({ cert, key });
    const secured = (engine.secured ?? '').replace(/cert=.*/, String(own));
    for (const [who, sentence] of [
      ['', undefined],
      ['world:right@', undefined],
      ['world:wrong@', 'authentication failed'],
    ] as const) {
      const opened = new Etcd(secured.replace('localhost', `${who}localhost`));
      t.after(() => opened.close());
      await waitUntil(`${who} is answered`, async () => {
        const why = await whyNot(opened);
        return sentence === undefined ? why === undefined : why?.includes(sentence);
      });
    }
  });

  test('a command whose link is cut on the way is done once, whichever way it was cut', async (t) => {
    groups += 1;
    const ports = address
      .replace('etcd://', '')
      .split(',')
      .map((host) => Number(host.split(':')[1]));
    const links = await Promise.all(ports.map((port) => openCutLink(t, port)));
    const far = new Etcd(`etcd://${links.map(({ port }) => `127.0.0.1:${port}`).join(',')}`);
    t.after(() => far.close());
    const cluster = new ExternalLogCluster(t, () => far.log('a world', `group-${groups}`));
    await cluster.say('first');
    const said = ['first'];
    for (const cut of ['answer', 'question', 'answer', 'question'] as const) {
      const { group } = await cluster.leader();
      const word = `${cut}-${said.length}`;
      for (const link of links) link.cut = cut;
      const answer = propose(group, word);
      // Until somebody has noticed.
      await waitUntil('the log is missed', () => cluster.troubles.size > 0);
      for (const link of links) link.cut = 'none';
      assert.equal((await answer).kind, 'answered');
      said.push(word);
      await waitUntil('no trouble is left', () => cluster.troubles.size === 0);
    }
    assert.deepEqual(await cluster.agree(), said);
  });

  test('while the servers stand still callers are told, and when they go on so does the group', async (t) => {
    groups += 1;
    const cluster = new ExternalLogCluster(t, () => servers.log('a world', `group-${groups}`));
    await cluster.say('one');
    const { group } = await cluster.leader();
    await started.pause(0);
    await cluster.say('two');
    await started.pause();
    // What was sent may have arrived: its caller waits for the truth, all others are refused.
    const answers: string[] = [];
    await waitUntil('others are refused', () => {
      void propose(group, 'late').then(({ kind }) => answers.push(kind));
      return answers.length > 0;
    });
    assert.deepEqual(new Set(answers), new Set(['unavailable']));
    await started.resume();
    await cluster.say('three');
    const all = await cluster.agree();
    assert.deepEqual(
      all.filter((word) => word !== 'late'),
      ['one', 'two', 'three'],
    );
  });

  test('a full etcd is told of, and takes more once an operator has made room', async (t) => {
    groups += 1;
    const [small, folder] = [{ 'quota-backend-bytes': 1024 * 1024 }, folderOf(t)];
    const full = await startEtcd(folder, 1, small);
    t.after(() => full.crash());
    const own = new Etcd(full.address);
    t.after(() => own.close());
    const cluster = new ExternalLogCluster(t, () => own.log('a world', 'group'));
    await cluster.say('one');
    const { group } = await cluster.leader();
    const key = Buffer.from('of somebody else').toString('base64');
    const value = Buffer.alloc(100_000).toString('base64');
    await waitUntil('it is full', async () => 'error' in (await operate(full.address, 'kv/put', { key, value })));
    await waitUntil('callers are refused', async () => (await propose(group, 'late')).kind === 'unavailable');
    assert.match([...cluster.troubles.values()].join(), /^etcd rejects writes for roll: .*database space exceeded/);
    const read = async (): Promise<string | undefined> => {
      for (const member of cluster.alive.values()) {
        const answer = await ask((answered) => member.group.query(new Uint8Array(0), answered));
        if (answer.kind === 'answered') return Buffer.from(answer.reply).toString();
      }
      return undefined;
    };
    assert.match(await waitUntil('the leader reads', read), /^one/);
    cluster.kill((await cluster.leader()).id);
    assert.match(await waitUntil('a member reads, though none can lead', read), /^one/);
    // What an operator does with etcdctl: compact, defrag, alarm disarm.
    const { header } = await operate(full.address, 'kv/range', { key });
    await operate(full.address, 'kv/compaction', {
      revision: (header as { revision: string }).revision,
      physical: true,
    });
    await operate(full.address, 'maintenance/defragment', {});
    const { alarms } = await operate(full.address, 'maintenance/alarm', { action: 'GET' });
    for (const alarm of alarms as object[])
      await operate(full.address, 'maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    await cluster.say('two');
    assert.deepEqual(
      (await cluster.agree()).filter((word) => word !== 'late'),
      ['one', 'two'],
    );
  });

  for (const way of ['gRPC', 'its JSON gateway'])
    test(`an append that a full etcd refuses is not in the log, which is still read and trimmed, by ${way}`, async (t) => {
      const full = await startEtcd(folderOf(t), 1, { 'quota-backend-bytes': 1024 * 1024 });
      t.after(() => full.crash());
      const wire = way === 'gRPC' ? undefined : async () => new EtcdGateway(undefined);
      const own = new Etcd('', 'refused', new EtcdMembers(full.address, 'refused', wire));
      t.after(() => own.close());
      // Many logs write at once, so that some writes pass etcd's first check of the quota, and fail its second.
      const logs = Array.from({ length: 12 }, () => open(own));
      const heads = await Promise.all(logs.map(appendUntilFull));
      for (const [at, log] of logs.entries()) {
        const page = await waitUntil('the log is read', async () => valueOf(await log.read(0)));
        assert.deepEqual([page.head, page.batches.length > 0], [heads[at], page.head.last > 0]);
        await waitUntil('the log is trimmed', async () => (await log.trim(page.head.last)).kind === 'done');
        assert.deepEqual((await waitUntil('the log is read', async () => valueOf(await log.read(0)))).batches, []);
      }
    });

  test('a wrong password is told of, and the right one lets in, also once it is another one', async (t) => {
    await addUsers(address, { root: 'right' });
    const as = (who: string): Etcd => {
      const opened = new Etcd(address.replace('etcd://', `etcd://${who}`));
      t.after(() => opened.close());
      return opened;
    };
    for (const [who, sentence] of [
      ['', 'user name is empty'],
      ['root:wrong@', 'authentication failed'],
    ] as const) {
      await waitUntil('it is told', async () => (await whyNot(as(who)))?.includes(sentence));
    }
    const known = as('root:right@');
    await waitUntil('it lets in', async () => (await whyNot(known)) === undefined);
    // What proved who asks is worth nothing from then on.
    const { token } = await operate(address, 'auth/authenticate', { name: 'root', password: 'right' });
    await operate(address, 'auth/user/changepw', { name: 'root', password: 'right' }, String(token));
    await waitUntil('it lets in again', async () => (await whyNot(known)) === undefined);
  });
});

async function whyNot(servers: Etcd): Promise<string | undefined> {
  const answer = await servers.log('a world', 'none').read(0);
  return answer.kind === 'done' ? undefined : answer.why;
}

/** As `etcdctl` does it; `root` is needed. All of them may do all, once there are users. */
async function addUsers(address: string, users: Readonly<Record<string, string>>): Promise<void> {
  const client = new Client(address.replace('etcd://', '').split(',')[0] ?? '', credentials.createInsecure());
  // Those messages have the fields of a user, or less.
  const ask = (path: string, name = '', password = ''): Promise<true> =>
    waitUntil(
      `${path} is done`,
      () =>
        new Promise((resolve) => {
          const [bytes, question] = [(each: Uint8Array) => Buffer.from(each), encodeUser({ name, password })];
          client.makeUnaryRequest(`/etcdserverpb.Auth/${path}`, bytes, bytes, question, (fault) =>
            resolve(fault === null || /already/.test(fault.details)),
          );
        }),
    );
  await ask('RoleAdd', 'root');
  for (const [name, password] of Object.entries(users)) {
    await ask('UserAdd', name, password);
    await ask('UserGrantRole', name, 'root');
  }
  await ask('AuthEnable');
  client.close();
}

/** As an operator does by the gateway: again where no answer came. */
async function operate(
  address: string,
  path: string,
  question: object,
  token?: string,
): Promise<Readonly<Record<string, unknown>>> {
  return waitUntil(`${path} is answered`, async () => {
    const url = `${address.replace('etcd://', 'http://').split(',')[0]}/v3/${path}`;
    const answer = await fetch(url, {
      method: 'POST',
      body: JSON.stringify(question),
      headers: token === undefined ? {} : { authorization: token },
    }).catch(() => undefined);
    return (await answer?.json()) as Readonly<Record<string, unknown>> | undefined;
  });
}

/** Returns the last head that was answered as written. An uncertain append is repeated until its fate is known. */
async function appendUntilFull(log: CommandLog): Promise<LogHead> {
  let head: LogHead = { epoch: 0, leader: 0, last: 0 };
  for (;;) {
    const answer = await log.advance(head, { epoch: 1, leader: 1, last: head.last + 1 }, new Uint8Array(30_000));
    if (answer.kind === 'done') head = answer.value;
    else if (answer.kind === 'unavailable' && answer.why.includes('database space exceeded')) return head;
  }
}

function valueOf<Value>(answer: EngineAnswer<Value>): Value | undefined {
  return answer.kind === 'done' ? answer.value : undefined;
}
