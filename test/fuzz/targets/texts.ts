// Mutates the text files that people write: spreadsheets, JSON and topologies.
import assert from 'node:assert/strict';
import { tablesIn } from '../../../src/adapters/csv/tables.ts';
import { parseWithOrigins } from '../../../src/adapters/json/json-origins.ts';
import { parseJsonText } from '../../../src/adapters/json/json-text.ts';
import { decodeText } from '../../../src/adapters/node/files/text-files.ts';
import type { Random } from '../../../src/base/random.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { realmRestores } from '../../../src/services/topology/restore-record.ts';
import { parseTopology, seedTopology } from '../../../src/services/topology/topology.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import settled from '../../support/settled-realms.ts';
import { mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const SHEET = 'kind;name;price\r\naxe;"Épée; ""fine""";5\r\nrope;"two\nlines";="002"\r\n';
const ROWS = JSON.stringify({ items: [{ kind: 'axe', price: 5, tags: ['é\n', null, true] }, {}] }, undefined, 1);
const PLAIN = withAllFeatures(firstTopology({ world: 'fuzzed' }, settled), settled);
const GROWN = {
  ...withFirstRealms(PLAIN, ['eu', 'asia'], worldFeatures(settled)),
  backup: { to: 's3://backups/fuzzed', keepMs: 60_000, lossMs: 30_000 },
  zonesByLoad: true,
};
const TOPOLOGIES = [seedTopology({ world: 'fuzzed' }), parseTopology(GROWN)].map((each) => JSON.stringify(each));
const KEPT = { signedFor: null, fromMs: 0, toMs: 5 };
const REWIND = {
  cause: 'loss',
  id: 'abc',
  atMs: 9,
  kept: { ...KEPT, earlier: [KEPT] },
  keepsKeys: true,
  restoredMs: 9,
};
const RESTORE = { realm: 'asia', timeline: 'first', atMs: 5, logs: [7], awaited: [8], isBack: false, lost: [4] };
const RESTORES = JSON.stringify(realmRestores.parse([{ ...RESTORE, rewind: REWIND }], 'restores'));

export const draw: Draw = (random) => () => anyOf(random, [readSheet, readJson, readTopology, readRestores])(random);

function readSheet(random: Random): Verdict {
  const encoding = anyOf(random, ['utf8', 'utf16le', 'latin1'] as const);
  const bytes = Buffer.from(`${encoding === 'utf16le' ? '\ufeff' : ''}${mutatedText(SHEET, random)}`, encoding);
  return judge(
    () => tablesIn(decodeText(random.chance(1, 4) ? spoiledBytes(bytes, random) : bytes)),
    (sheets) => assert.ok(sheets.every(({ rows }) => rows.every(({ line }, at) => line > (rows[at - 1]?.line ?? 0)))),
  );
}

/** If both of our readers take a text, they must agree. */
function readJson(random: Random): Verdict {
  const text = mutatedText(ROWS, random);
  return judge(
    () => parseWithOrigins(text, 'rows.json'),
    (strict) =>
      judge(
        () => parseJsonText(text),
        (lenient) => assert.deepEqual(lenient, strict),
      ),
  );
}

function readTopology(random: Random): Verdict {
  const text = mutatedText(anyOf(random, TOPOLOGIES), random);
  return judge(
    () => parseTopology(parseJsonText(text)),
    (topology) => assert.deepEqual(parseTopology(JSON.parse(JSON.stringify(topology))), topology),
  );
}

/** A topology keeps these records of lost sites, as JSON in files and as bytes in its log. */
function readRestores(random: Random): Verdict {
  const text = mutatedText(RESTORES, random);
  return judge(
    () => realmRestores.parse(parseJsonText(text), 'restores'),
    (restores) => assert.deepEqual(decodeWith(realmRestores, encodeWith(realmRestores, restores)), restores),
  );
}
