// Players who trade without rest at one machine of a world, and what their histories say in the end.
//
// Tests run it on a machine by `machines.play`. It prints `trading` once everybody plays; on SIGTERM the players settle,
// and it prints a `Traded`.
import { Recorder } from '../../src/chaos/recorder.ts';
import { Timeline } from '../../src/chaos/timeline.ts';
import { Traders } from '../../src/chaos/traders.ts';
import { readTopologyFile } from '../../src/adapters/node/files/process-files.ts';
import { parseTopology } from '../../src/services/topology/topology.ts';
import { reportOf } from '../../src/verify/report.ts';
import { PATIENCE_MS } from './wait-until.ts';

const BOOKS = ['gold', 'items', 'names'] as const;
const CLIENTS = 4;

export interface Traded {
  /** By history: `ok` where one order explains every answer. */
  readonly verdicts: Readonly<Record<(typeof BOOKS)[number], string>>;
  readonly done: number;
  readonly uncertain: number;
  /** The longest that any player waited for an answer. */
  readonly longestMs: number;
}

const [file = '', folder = ''] = process.argv.slice(2);
const topology = parseTopology(readTopologyFile(file));
const recorder = new Recorder(folder, `traders-${process.pid}`);
const timeline = new Timeline(() => performance.now() - recorder.beganMs);
const traders = new Traders({ topology, seed: 1, clients: CLIENTS, recorder, timeline });
if (!(await traders.begin())) throw new Error('not everybody was let in');
console.log('trading');
process.once('SIGTERM', () => void settle());

async function settle(): Promise<void> {
  await traders.party.finish();
  await traders.lastReads(AbortSignal.timeout(PATIENCE_MS));
  traders.party.leave();
  const histories = recorder.finish();
  const verdictOf = (book: (typeof BOOKS)[number]): string => {
    const found = histories.get(book);
    return found === undefined ? 'missing' : reportOf(found.history, found.model).verdict;
  };
  const { counts, maxMs: longestMs } = timeline.totals;
  const verdicts = { gold: verdictOf('gold'), items: verdictOf('items'), names: verdictOf('names') };
  const traded: Traded = { verdicts, done: counts.done, uncertain: counts.uncertain, longestMs };
  console.log(JSON.stringify(traded));
  process.exit();
}
