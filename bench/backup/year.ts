// Times the part of a restore that grows with a world's age: fetching its audit logs from a distant bucket.
//
// Each of five logs has an object for each hour of a year, with one line. Only a log with 2 MB of lines an hour gets so
// many today. So the figure shows the cost of the requests, and not that of the bytes.
import { readAuditLog } from '../../src/adapters/node/audit/audit-log-file.ts';
import { sha256 } from '../../src/adapters/node/code/code-digest.ts';
import { makeTempFolder } from '../../src/adapters/node/files/drill-files.ts';
import { auditFolder, OWNER, pieceKey, putJson } from '../../src/host/backup/bucket-files.ts';
import { fetchAll, fetchAuditLog } from '../../src/host/backup/fetch-files.ts';
import { withBackupAt } from '../../src/host/backup/past-world.ts';
import { withResumedRestore } from '../../src/host/backup/resumed-restore.ts';
import type { CommandPorts } from '../../src/host/core/commands.ts';
import { systemClock as clock } from '../../src/adapters/node/clock.ts';
import { openTerminal } from '../../src/adapters/node/terminal.ts';
import { valueOf } from '../../src/services/backup/backup-error.ts';
import { COVERED, encodeLine, markOf } from '../../src/wire/staff/audit-log.ts';
import { mustEqual } from '../proof.ts';
import { table } from '../spread.ts';
import { countingProxy } from './counting-proxy.ts';

const HOURS: number = 365 * 24;
const LOGS = ['auth', 'economy', 'guild', 'world', 'eu'];
const DELAY_MS = 30;
const TIMELINE = 'year';
const CALL = 'chat.say';

export async function benchYear(address: string): Promise<void> {
  const ports: CommandPorts = { clock, terminal: openTerminal() };
  ports.terminal.note('filling the bucket\n');
  await fillYear(address);
  const [proxy, folder] = [await countingProxy(address, DELAY_MS), makeTempFolder('bluemarble-year-')];
  const beganMs = clock.monotonicMs();
  await withResumedRestore({ address: proxy.address, folder }, ports, async (bucket) => {
    for (const log of LOGS) await fetchAuditLog(bucket, { timeline: TIMELINE, log, upTo: HOURS, folders: [folder] });
  }).finally(proxy.close);
  const seconds = (clock.monotonicMs() - beganMs) / 1_000;
  const lines = [...readAuditLog(folder)].filter(({ line }) => line.call === CALL);
  mustEqual('the restored lines', lines.length, LOGS.length * HOURS);
  const row = { requests: String(proxy.sent.length), 'ms of delay for each': String(DELAY_MS), s: seconds.toFixed(1) };
  process.stdout.write(table([row], 'a year of audit logs, one run'));
}

async function fillYear(address: string): Promise<void> {
  const orders = Array.from({ length: HOURS }, (_, at) => at + 1);
  await withBackupAt(address, async (bucket) => {
    await putJson(bucket, OWNER, { id: TIMELINE, world: TIMELINE, probe: TIMELINE });
    for (const log of LOGS) {
      await fetchAll(orders, async (order) => {
        const facts = [{ of: 'chat', key: order, row: { text: `hello ${log}` } }];
        const bytes = encodeLine({ ...markOf(COVERED, order, order), call: CALL, facts });
        const key = pieceKey(auditFolder(TIMELINE, log), { after: order - 1, upTo: order }, sha256(bytes).slice(0, 16));
        valueOf(await bucket.put(key, bytes));
      });
    }
  });
}
