// `bluemarble realm restore`: brings a realm whose site is lost back from the backup, while the others play.
//
// A supervisor checks and begins the restore, and the new nodes do the work. So it goes on if this process dies.
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { userName } from '../../adapters/node/terminal.ts';
import { isLoopback } from '../../base/host.ts';
import { listed } from '../../base/listed.ts';
import { randomName } from '../../services/backup/timeline.ts';
import { type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../core/commands.ts';
import { formatDuration } from '../core/duration.ts';
import { printResult } from '../core/lines.ts';
import { timeText } from '../core/past-time.ts';
import { askUntilAnswered, follow } from '../growth/change-command.ts';
import { type Invited, type InviteOptions, makeTokens, refusePublic } from '../invites/invite-command.ts';
import type { PlannedRestore, RealmRestoreAnswer, RealmRestoreQuestion } from './restore-desk.ts';

const AGAIN = "It's safe to run this command again.";
const HELD =
  "If goods were under way, the world holds their players' goods for your staff: see docs/operate/runbook.md.";
const WITH_CERTS =
  'Give each machine its keys, and start it with --join. See "A site is lost" in docs/operate/runbook.md.';

export interface RealmRestoreOptions
  extends
    Pick<InviteOptions, 'folder' | 'isJson' | 'isFolderNamed' | 'hasFirewall' | 'validMs'>,
    Pick<RealmRestoreQuestion, 'realm' | 'hosts' | 'acceptsLoss'> {
  /** With 0, it returns as soon as the restore has begun. */
  readonly waitMs: number;
}

/** `--json` prints this. */
interface RestoreReport extends Partial<Pick<PlannedRestore, 'nodes'>> {
  /** `unknown` means that no answer came, so the restore may have begun. */
  readonly state: 'finished' | 'unfinished' | 'preview' | 'refused' | 'unknown';
  readonly isChanged: boolean;
  /** The realm goes back to this time. */
  readonly at?: string;
  /** Each new machine of a world with invitations starts with these. */
  readonly join?: string;
  readonly invited?: Invited['invited'];
  readonly text: string;
}

/** Returns the exit code. */
export async function restoreRealm(options: RealmRestoreOptions, ports: CommandPorts): Promise<number> {
  const { folder, isJson, realm, hosts, acceptsLoss } = options;
  const { terminal, clock } = ports;
  const end = (report: RestoreReport, code: number): number => {
    if (isJson || code === 0) printResult(terminal, isJson, report, [report.text]);
    if (code !== 0) terminal.note(`${report.text}\n`);
    return code;
  };
  if (!options.hasFirewall) await refusePublic(hosts ?? []);
  terminal.note(`Checking that the site of ${realm} is lost …\n`);
  const question = { kind: 'restore-realm', run: randomName(systemEntropy), realm, hosts, acceptsLoss, by: userName() };
  let answer = await askUntilAnswered<RealmRestoreAnswer>(folder, question, clock);
  while (answer.kind === 'checking') answer = await askUntilAnswered<RealmRestoreAnswer>(folder, question, clock);
  const isChanged = false;
  if (answer.kind === 'no-world') return end({ state: 'refused', isChanged, text: noWorld(folder) }, EXIT_NOT_DONE);
  if (answer.kind === 'later')
    return end({ state: 'unknown', isChanged, text: `${answer.sentence} ${AGAIN}` }, EXIT_NOT_DONE);
  if (answer.kind === 'refused')
    return end({ state: 'refused', isChanged, text: answer.sentence }, answer.isUsage ? EXIT_USAGE : EXIT_NOT_DONE);
  const facts = { isChanged: answer.state === 'begun', at: timeText(answer.change.atMs), nodes: answer.nodes };
  if (answer.state === 'preview')
    return end({ state: 'preview', ...facts, text: previewOf(answer, clock.wallMs()) }, EXIT_NOT_DONE);
  // New tokens would end those that another operator is handing out.
  if (!acceptsLoss) return end({ state: 'unfinished', ...facts, text: pendingOf(answer) }, EXIT_NOT_DONE);
  terminal.note(`${realm} goes back to ${facts.at}. ${HELD}\n`);
  const { isDone, ...outcome } = await awaitNodes(answer, options, ports);
  return end({ ...facts, ...outcome }, isDone ? 0 : EXIT_NOT_DONE);
}

async function awaitNodes(
  { change, revision, nodes, uninvited, state: begun }: PlannedRestore,
  options: RealmRestoreOptions,
  ports: CommandPorts,
): Promise<Pick<RestoreReport, 'state' | 'join' | 'invited' | 'text'> & { readonly isDone: boolean }> {
  if (uninvited !== undefined && uninvited.length > 0) {
    const tokens = await makeTokens(uninvited, { ...options, host: null, replaces: null }, ports.clock);
    if ('sentence' in tokens) {
      const text = `The restore has begun, but the new machines have no tokens yet. ${tokens.sentence} ${AGAIN}`;
      return { state: 'unfinished', text, isDone: false };
    }
    // The operator needs these lines before anything else can happen.
    const text = [...tokens.lines, `The players of ${change.realm} return once all these machines run.`];
    return { state: 'unfinished', join: tokens.join, invited: tokens.invited, text: text.join('\n'), isDone: true };
  }
  if (uninvited === undefined && nodes.some(({ host }) => !isLoopback(host)))
    ports.terminal.note(`Start ${placesOf(nodes)}. ${WITH_CERTS}\n`);
  const following = { ...options, isChanged: begun === 'begun', finished: `${change.realm} serves its players again.` };
  const { state, text } = await follow({ kind: 'wish-progress', wish: change, revision }, following, ports);
  return { state, text, isDone: state === 'finished' || (state === 'unfinished' && options.waitMs === 0) };
}

function previewOf({ change: { realm, atMs }, nodes }: PlannedRestore, nowMs: number): string {
  return [
    `Nothing was changed. The site of ${realm} gives no sign of life.`,
    `The backup has ${realm} until ${timeText(atMs)}, which was ${formatDuration(Math.max(0, nowMs - atMs))} ago. Its later play would be lost.`,
    `The restore would start ${placesOf(nodes)}.`,
    'If the old machines can return with their disks, wait for them, and nothing is lost. Otherwise add --accept-loss.',
  ].join('\n');
}

function pendingOf({ change: { realm, atMs }, nodes }: PlannedRestore): string {
  return (
    `Nothing was changed. ${realm} is already going back to ${timeText(atMs)}, with ${placesOf(nodes)}. ` +
    'To follow that restore, or to get new tokens, add --accept-loss.'
  );
}

function placesOf(nodes: PlannedRestore['nodes']): string {
  const machines = [...Map.groupBy(nodes, ({ host }) => host)];
  return machines.map(([host, there]) => `${listed(there.map(({ name }) => name))} on ${host}`).join(', ');
}
