// `bluemarble player appeals`: lists and decides the appeals of banned and muted players, who ask for a second review.
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport, worldIn } from './calls.ts';
import { playerLabel, namesOf } from './cases.ts';
import { formatDuration } from '../core/duration.ts';
import { plainText, printResult, untilWhen } from '../core/lines.ts';

export async function listAppeals({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const answer = world && (await callOrReport(world, { call: 'moderation.appeals', args: { player: null } }, ports));
  if (world === undefined || answer === undefined) return EXIT_NOT_DONE;
  const { open, appeals } = answer.value;
  const names = await namesOf(
    world,
    appeals.map(({ player }) => player),
    ports,
  );
  const nowMs = ports.clock.wallMs();
  const lines = appeals.flatMap(({ appeal, kind, player, reason, by, untilMs, report, text, atMs }) => [
    `${appeal}  ${playerLabel(player, names)}  ${kind} by ${plainText(by)} ${untilWhen(untilMs)}: ${plainText(reason)}${report === null ? '' : ` (report ${report})`}`,
    `    ${formatDuration(nowMs - atMs)} ago: "${plainText(text)}"`,
  ]);
  const more = open > appeals.length ? [`and ${open - appeals.length} newer ones`] : [];
  const next = [
    'Decide with `bluemarble player appeals NUMBER --accept "…"` or `--reject "…"`. The player reads your words.',
  ];
  printResult(
    ports.terminal,
    isJson,
    { open, appeals },
    appeals.length === 0 ? ['There are no open appeals.'] : [...lines, ...more, ...next],
  );
  return 0;
}

export interface Decision {
  readonly appeal: number;
  readonly isAccepted: boolean;
  /** The player reads it. */
  readonly answer: string;
}

export async function decideAppeal(
  decision: Decision,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { appeal, isAccepted, answer } = decision;
  const world = worldIn(folder, ports.terminal);
  const listed = world && (await callOrReport(world, { call: 'moderation.appeals', args: { player: null } }, ports));
  if (world === undefined || listed === undefined) return EXIT_NOT_DONE;
  const found = listed.value.appeals.find((each) => each.appeal === appeal);
  if (found === undefined) {
    ports.terminal.note(
      `There is no open appeal ${appeal}. \`bluemarble player appeals\` lists the oldest that are.\n`,
    );
    return EXIT_NOT_DONE;
  }
  const isDecided = await callOrReport(
    world,
    { call: 'moderation.decideAppeal', args: { ...decision, player: found.player }, why: answer },
    ports,
    (reason) => {
      if (reason === 'already-decided') return `Appeal ${appeal} is decided already.`;
      return reason === 'same-person'
        ? 'You banned or muted this player yourself, so somebody else has to decide.'
        : undefined;
    },
  );
  if (isDecided === undefined) return EXIT_NOT_DONE;
  printResult(ports.terminal, isJson, decision, [
    isAccepted
      ? `Appeal ${appeal} is accepted, and the ban or mute has ended.`
      : `Appeal ${appeal} is rejected. The player reads your answer.`,
  ]);
  return 0;
}
