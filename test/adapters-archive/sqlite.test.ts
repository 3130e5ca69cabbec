// The archive that needs no server.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { after } from 'node:test';
import { openArchive } from '../../src/adapters/archive/open.ts';
import { testSumsContract } from '../support/daily-sums-contract.ts';
import { type ArchiveBench, testArchiveContract } from '../support/archive-contract.ts';

const home = mkdtempSync(join(tmpdir(), 'bm-archive-'));
after(() => rmSync(home, { recursive: true, force: true }));
let count = 0;

const bench = (): ArchiveBench => ({
  open: (world, stock) => openArchive('sqlite:', { folder: join(home, `${count}`), world, stock }),
  async ask(query) {
    const database = new DatabaseSync(join(home, `${count}`, 'archive.db'));
    try {
      return database
        .prepare(query)
        .all()
        .map((row) => ({ ...row }));
    } finally {
      database.close();
    }
  },
  async reset() {
    count += 1;
  },
});
testArchiveContract('sqlite', bench);
testSumsContract('sqlite', bench);
