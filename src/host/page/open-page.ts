// The page in the browser, opened beside a running world: its files, its stream, its buttons.
//
// `run.ts` opens it once the world is ready and closes it with the world. What can't be opened is said and left
// out: a world runs without its page.
import { bearer } from '../../adapters/node/http/bearer.ts';
import {
  loadOrCreateKey,
  loadOrCreateWorldKey,
  operatorToken,
  sharedHalfOf,
  supervisorToken,
} from '../../adapters/node/keys/world-key.ts';
import { loadPage, openPageServer } from '../../adapters/node/http/page-server.ts';
import { playersAddress } from '../../crowd/gateways.ts';
import type { Clock, PlayerListener } from '../../runtime/ports.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { featuresNow } from '../core/features-now.ts';
import { orRefuse } from '../core/refusals.ts';
import { KEY_FILE, type World } from '../core/world-folder.ts';
import { CopyReader, statusToken } from '../core/ask-node.ts';
import { PageBroadcaster } from './page-broadcaster.ts';
import { factsOf } from './page-facts.ts';
import { dataTablesOf } from './data-tables.ts';
import { rowDesks } from '../console/row-desk.ts';
import { isObject } from '../../wire/json-checks.ts';

import type { TablesAnswer } from '../../wire/page/table-questions.ts';
import { callWorld } from '../staff/calls.ts';
import { readDescription } from '../staff/described-features.ts';
import { readLines } from '../../adapters/node/files/drill-files.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { readHead } from '../../wire/page/story.ts';
import { FIND_ROWS, type RowSearch } from '../../wire/staff/row-search.ts';
import type { WorldDescription } from '../../wire/calls/world-description.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { isForClients, namedCalls } from '../../world/core/named-calls.ts';

const LINE_BYTES_MAX: number = 64 * 1024 * 1024;
const OPERATOR_KEY_FILE = 'operator.key';

export interface OpenedPage {
  readonly broadcaster: PageBroadcaster;
  /** For everybody on this machine, to watch. */
  readonly address: string;
  /** The same with the operator's key in it, which opens the buttons: for the owner of the world's folder. */
  readonly operatorAddress: string;
  close(): Promise<void>;
}

/** What all pages show of a world that runs. Throws `StartError` where its key can't be read. */
export function openBroadcaster(o: {
  /** As it is now. */
  world(): World;
  readonly clock: Clock;
  readonly build: string;
  readonly isOneProcess?: boolean;
  readonly console?: string | undefined;
}): PageBroadcaster {
  const key = sharedHalfOf(keyIn(o.world().folder));
  return new PageBroadcaster({
    clock: o.clock,
    topology: () => o.world().topology,
    here: () => o.world().here,
    factsOf(topology) {
      const own = featuresNow(o.world());
      return {
        ...factsOf(topology, { all: worldFeatures(own), own }, o.build),
        ...(o.isOneProcess === true && { isOneProcess: true }),
        ...(o.console !== undefined && { console: o.console.replace(/#.*/, '') }),
      };
    },
    authorization: () => bearer(supervisorToken(key, o.world().topology.salts?.tokens)),
    copies: openCopies(o.world),
  });
}

/** Reads the copies of a running world for its operator. Throws `StartError` if the world's key can't be read. */
export function openCopies(world: () => World, key: Uint8Array = keyIn(world().folder)): CopyReader {
  return new CopyReader({
    topology: () => world().topology,
    authorization: () => bearer(supervisorToken(key, world().topology.salts?.tokens)),
  });
}

/** Returns the `authorization` of a `Watch`. Throws `StartError` if the world's key can't be read. */
export function statusAuthorization(world: () => World): () => string {
  const key = keyIn(world().folder);
  return () => bearer(statusToken(key, world().topology));
}

/** Makes a key if the folder has none, so a supervisor calls it only at its start. Throws `StartError`. */
export function keyIn(folder: string): Uint8Array {
  return loadOrCreateWorldKey(`${folder}/${KEY_FILE}`);
}

/** Throws `StartError` where a key can't be read or made, or no port is to be had. */
export async function openPage(o: {
  /** As it is now. */
  world(): World;
  readonly clock: Clock;
  /** Answers an operator; never rejects. */
  answer(question: unknown): Promise<unknown>;
  /** As `WorldFacts` has it. */
  readonly isOneProcess?: boolean;
  /** The dashboard links to this address of the staff console, without its key. */
  readonly console?: string | undefined;
}): Promise<OpenedPage> {
  const { folder, basePort } = o.world();
  const page = loadPage();
  const broadcaster = openBroadcaster({ ...o, build: page?.build ?? '' });
  const operatorKey = operatorToken(loadOrCreateKey(`${folder}/${OPERATOR_KEY_FILE}`, 'operator'));
  const gateways = (): readonly string[] =>
    o
      .world()
      .topology.nodes.filter(({ kind }) => kind === 'region')
      .map(playersAddress);
  const operate = (question: unknown): Promise<unknown> =>
    answerTables(question, o) ?? answerRows(question, o) ?? o.answer(question);
  const server = await openPageServer({ port: basePort, page, gateways, pages: broadcaster, operatorKey, operate });
  const { address } = server;
  return { broadcaster, address, operatorAddress: `${address}#${operatorKey}`, close: () => server.close() };
}

// What a page shows of a studio's tables, for whoever has the operator's key: which there are, and their rows. The
// description is the gateways' own (`GET /v1/calls`), and rows are read as an operator reads them with
// `bluemarble feature call`.

interface TablesSource {
  world(): World;
  readonly clock: Clock;
}

/** `undefined` for a question that is about something else. Never rejects. */
function answerTables(question: unknown, { world, clock }: TablesSource): Promise<TablesAnswer> | undefined {
  if (typeof question !== 'object' || question === null) return undefined;
  const { kind, table, region, where, after }: Readonly<Record<string, unknown>> = { ...question };
  if (kind === 'describe')
    return readDescription(world()).then((described) => ({
      kind: 'described',
      world: described && withAllTables(described, world()),
    }));
  if (kind === 'data-tables') return Promise.resolve(dataTablesOf(world()));
  if (kind !== 'rows' || typeof table !== 'string') return undefined;
  // The gateway checks what the page has sent.
  const search = { where, after } as Pick<RowSearch, 'where' | 'after'>;
  const args = { of: table, ...search, max: undefined, hidden: true };
  const asked = { call: FIND_ROWS, args, region: typeof region === 'string' ? region : undefined } as const;
  return callWorld(world(), asked, clock).then((outcome) => {
    if (outcome.kind !== 'done') return { kind: 'rows', outcome };
    const found = outcome.value;
    return { kind: 'rows', outcome: { ...outcome, value: found.rows.map(({ row }) => row) }, found };
  });
}

/** Corrects rows with the world's key. Returns `undefined` for a question that is about something else. */
function answerRows(question: unknown, { world, clock }: TablesSource): Promise<object> | undefined {
  const { kind, ...asks } = isObject(question) ? question : {};
  const person = { name: 'operator', role: 'operator' } as const;
  const found = rowDesks.find((each) => each.kind === kind);
  return found?.answer(asks, { person, world: world(), own: featuresNow(world()), clock });
}

/** Gateways describe only the features that players can reach. Staff need the tables of the others too. */
function withAllTables(described: WorldDescription, world: World): WorldDescription {
  const unlisted = studioFeatures(featuresNow(world))
    .filter((feature) => !namedCalls([feature]).some(isForClients))
    .map(
      ({ name, promise: guarantee, shownTables: tables = {} }) =>
        [name, { guarantee, tables, calls: {}, pushes: {} }] as const,
    );
  return { ...described, features: { ...Object.fromEntries(unlisted), ...described.features } };
}

// `bluemarble replay`: the page with a story in it and no world behind it, until Ctrl-C.

/** A page that asks for a world hears nothing, and shows what it has. */
const nobody: PlayerListener = { opened() {}, text() {}, binary() {}, closed() {} };

/** Throws `StartError` for a file that holds no story, and where no port is to be had. */
export async function replayStory(
  { file, port }: { readonly file: string; readonly port: number },
  terminal: Terminal,
): Promise<void> {
  const { title } = headOf(file);
  const server = await openPageServer({
    port,
    page: loadPage(),
    story: file,
    gateways: () => [],
    pages: nobody,
    operatorKey: '',
    operate: () => Promise.resolve({ kind: 'refused', sentence: 'This world is past.' }),
  });
  terminal.print(`${server.address}?story\n`);
  terminal.note(`it shows: ${title}; Ctrl-C ends it\n`);
  const { promise, resolve } = Promise.withResolvers<void>();
  const ignore = terminal.onStop(resolve);
  await promise;
  ignore();
  await server.close();
}

function headOf(file: string): { readonly title: string } {
  return orRefuse(
    () => {
      for (const { lines } of readLines(file, LINE_BYTES_MAX)) return readHead(lines[0] ?? '');
      throw new InvalidInputError('it is empty');
    },
    (why) => `${file} can't be shown: ${why}.`,
  );
}
