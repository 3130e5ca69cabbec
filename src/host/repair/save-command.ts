// `bluemarble region checkpoint`: asks the supervisor to save the copies of regions, and shows how far they are.
//
// The CLI calls it. `save-copies.ts` does the work in the supervisor.
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { ask, refuse } from '../control/ask-supervisor.ts';
import { printResult } from '../core/lines.ts';
import type { Answer } from '../supervisor/questions.ts';
import { askPatiently } from '../core/patience.ts';
import type { WorldView } from '../status/view.ts';
import { repeat } from '../core/waits.ts';
import { savingProgress } from './save-copies.ts';

const PROGRESS_EVERY_MS = 1_000;

/** Returns the exit code. With `--json`, it prints a list of results even if nothing was saved. */
export async function saveCheckpoints(
  region: string | undefined,
  options: AskOptions,
  { terminal: shown, clock }: CommandPorts,
): Promise<number> {
  let lastNote = '';
  const note = (text: string): void => {
    if (text !== lastNote) shown.note(text);
    lastNote = text;
  };
  const terminal = { ...shown, note };
  const ports = { terminal, clock };
  const before = await askPatiently(() => ask(options, { kind: 'status' }, terminal), ports);
  const answer = before?.kind === 'status' ? await saveWithProgress(region, before.view, options, ports) : before;
  if (answer?.kind !== 'acted') {
    const code = refuse(answer, terminal);
    printResult(terminal, options.isJson, [{ node: 'supervisor', done: false, text: lastNote.trim() }], []);
    return code;
  }
  const { deeds } = answer;
  printResult(
    terminal,
    options.isJson,
    deeds,
    deeds.map(({ text }) => text),
  );
  return deeds.every(({ done }) => done) ? 0 : EXIT_NOT_DONE;
}

async function saveWithProgress(
  region: string | undefined,
  before: WorldView,
  options: AskOptions,
  { terminal, clock }: CommandPorts,
): Promise<Answer | undefined> {
  const saving = ask(options, { kind: 'checkpoint', ...(region === undefined ? {} : { region }) }, terminal);
  const isKnown = before.regions.some((each) => each.region === (region ?? each.region));
  if (options.isJson || !isKnown) return saving;
  const progress = repeat(clock, PROGRESS_EVERY_MS, async () => {
    const now = await ask(options, { kind: 'status' }, terminal);
    if (now?.kind === 'status') terminal.note(`${savingProgress(before, now.view, region)}\n`);
  });
  return saving.finally(() => progress.stop());
}
