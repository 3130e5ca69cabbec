// How many entries of a log an archive takes each second: gifts of 5 gold among 100,000 players, out of the books.
//
// Books and server are on this machine. A gift is a row of `moves`, with its indexes, and the balances of two players.
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { openArchive } from '../src/adapters/archive/open.ts';
import { AuditLogReader } from '../src/adapters/node/audit/audit-log-file.ts';
import { postgres } from '../src/adapters/servers/postgres.ts';
import { Random } from '../src/base/random.ts';
import { Projector } from '../src/host/archive/projector.ts';
import { encodeLine } from '../src/wire/staff/audit-log.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const ENTRIES = 200_000;
const PLAYERS = 100_000;
const AT = 1_766_372_345_123;

export async function benchArchive(rounds: number): Promise<void> {
  const home = fs.mkdtempSync(join(os.tmpdir(), 'bench-archive-'));
  fs.chmodSync(home, 0o711);
  writeBooks(join(home, 'books'));
  const server = await postgres.start(join(home, 'postgres'));
  const rows: Record<string, string>[] = [];
  try {
    for (const [what, address] of [
      ['SQLite', 'sqlite:'],
      ['PostgreSQL', server.address],
    ] as const) {
      const seen: number[] = [];
      for (let round = 0; round < rounds; round++) seen.push(await measure(address, home));
      rows.push({ archive: what, 'entries/s': spread(seen) });
    }
  } finally {
    await server.stop();
    fs.rmSync(home, { recursive: true, force: true });
  }
  console.log(table(rows));
}

function writeBooks(folder: string): void {
  fs.mkdirSync(folder);
  const random = new Random('archive');
  const player = (): number => random.integer(1, PLAYERS);
  const lines = Array.from({ length: ENTRIES }, (_, place) => {
    const [from, to] = [player(), player()];
    return encodeLine({
      order: place + 1,
      atMs: AT + place,
      call: 'trade.give',
      player: from,
      commandId: `${from}.${place}`,
      moves: [{ from, to, isLocked: false, gold: 5 }],
    });
  });
  fs.writeFileSync(join(folder, 'books-economy-0000000000000001.bin'), Buffer.concat(lines));
}

async function measure(address: string, home: string): Promise<number> {
  const archive = await openArchive(address, { folder: home, world: 'bench' });
  await archive.clear();
  const readers = [new AuditLogReader(join(home, 'books'))];
  const projector = new Projector({ archive, readers, isOurs: () => true, mayPassGap: () => false });
  const beganMs = performance.now();
  const round = await projector.round();
  const seconds = (performance.now() - beganMs) / 1_000;
  const moves = await archive.numbers('select count(*) from moves');
  await archive.close();
  if (round.kind !== 'done') throw new Error(round.why);
  mustEqual('the number of moves in the archive', moves.kind === 'done' ? moves.value[0] : moves.why, ENTRIES);
  return ENTRIES / seconds;
}
