// `bluemarble feature call` and `bluemarble access service-key`: calls that only operators and a studio's services may
// make.
//
// The command calls a region node over HTTP, as a service does. It signs a short-lived key with the world's key. From
// an operator's own folder, a supervisor does that (`operators-folder.ts`). An undecided call is retried with the same
// ID, on another node if there is one. All other commands use `callWorld` or `callOrReport`, which are typed.
import { digest, openSecrets, systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { type StaffKey, staffKey } from '../../adapters/node/keys/staff-key.ts';
import { askControl } from '../../adapters/node/processes/control.ts';
import { type Terminal, userName } from '../../adapters/node/terminal.ts';
import { gatewayKeyOf, loadWholeKey } from '../../adapters/node/keys/world-key.ts';
import { toBase64Url } from '../../base/base64url.ts';
import { atHost } from '../../base/host.ts';
import { listed } from '../../base/listed.ts';
import { UNREACHED_LOGS } from '../../wire/staff/sanction-calls.ts';
import { parseJson } from '../../base/typed-amounts.ts';
import { rejected } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { issueConsoleKey } from '../../services/outside/console-key.ts';
import { issueKey, KEY_CALLS_MAX, KEY_NAME_MAX } from '../../services/outside/service-key.ts';
import type { NodePlan } from '../../services/topology/topology.ts';
import {
  CALL_PATH,
  CALLS_PATH,
  FOREIGN_KEY,
  ID_HEADER,
  type StaffAnswer,
  statusOfRefusal,
} from '../../wire/staff/outside-call.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../core/commands.ts';
import { describeMove } from '../audit/audit-lines.ts';
import type { AnswerOf, ArgsOf, CallName, WaitingCall } from './operator-calls.ts';
import { readStock } from './described-features.ts';
import { missingStock } from '../core/stock-in-world.ts';
import { plainText, printResult } from '../core/lines.ts';
import { askRemoteSupervisor } from '../machines/far-world.ts';
import { isOperatorsFolder, operatedWorld, relay, relayedValue } from '../machines/operators-folder.ts';
import type { RelayedCall } from '../machines/relayed-questions.ts';
import { waitFor } from '../core/waits.ts';
import { isHere, KEY_FILE, livingNodes, type World } from '../core/world-folder.ts';
import type { Salts } from '../../services/topology/salts.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { type IssuedKey, NOTE_KEY } from '../../wire/staff/issued-keys.ts';

/** This is longer than an election, or the restart of a node. */
const DECIDED_MS_MAX = 20_000;
const ANSWER_MS_MAX = 12_000;
/** The timeout for a request that a node answers by itself. */
const NEAR_MS_MAX = 2_000;
/** The timeout when all gateways are asked. Each may wait 3 s for a player's name. */
const EACH_NODE_MS_MAX = 5_000;
const AGAIN_MS = 250;
/** The lifetime of the key that is signed for one command. */
const KEY_MS = 600_000;
const DAY_MS = 86_400_000;
/** A gateway refuses a request with these statuses before forwarding it. Any other gateway would do the same. */
const REFUSED: ReadonlyMap<number, 'not-allowed' | 'bad-arguments'> = new Map([
  [statusOfRefusal['not-allowed'], 'not-allowed'],
  [statusOfRefusal['bad-arguments'], 'bad-arguments'],
]);
/** These errors come before a request is sent. After any other one, the request may have arrived. */
const NOT_SENT =
  /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|ERR_INVALID_URL|ERR_TLS_.*|ERR_SSL_WRONG_VERSION_NUMBER|.*CERT.*|UNABLE_TO_VERIFY_.*)$/;
/** These refusals of a retry don't show that the first try failed. They ignore that try, or follow from its success. */
const BLIND_REFUSALS: readonly string[] = [
  'wrong-key',
  'not-allowed',
  'unknown-call',
  'bad-arguments',
  'not-waiting',
  'no-such-call',
];
/** These commands change the sanctions, which each log must learn. */
const SANCTIONING =
  /^(?:moderation\.(?:(?:un)?(?:ban|mute)|hold|release|replace|close|open|decideAppeal)(?:Longer)?|proofs\.signOut)$/;
/** This many random bytes make a call's ID unique. */
const ID_BYTES = 12;

export interface NotingPorts {
  readonly terminal: Pick<Terminal, 'note'>;
  readonly clock: Clock;
}

type CalledWorld = Pick<World, 'folder' | 'topology' | 'actsAs' | 'here'>;

export interface CallRequest {
  /** `feature.call`. */
  readonly call: string;
  /** The arguments as JSON, or `undefined` for a call that takes none. */
  readonly args: string | undefined;
  readonly id: string | undefined;
  readonly region?: string | undefined;
  /** The reason, for the audit log. */
  readonly why?: string | undefined;
  /** Shows what the call would do, and does nothing. */
  readonly isPreview?: boolean;
  /** The number of another person's call, which this person confirms. */
  readonly confirms?: number;
  /** Runs the query as this player. */
  readonly as?: number | undefined;
}

/** Makes a call as an operator. `begins` gets its ID before it's sent. */
export async function makeCall(
  request: CallRequest,
  { folder, isJson, begins }: AskOptions & { readonly begins?: (id: string) => void },
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  if (request.args !== undefined && parseJson(request.args) === undefined) {
    terminal.note(`The arguments are no JSON: write them as '{"player":7,"gold":50}'.\n`);
    return EXIT_USAGE;
  }
  const id = request.id ?? newId();
  begins?.(id);
  const outcome = await callByName(world, { ...request, id }, clock);
  if (isJson) terminal.print(`${JSON.stringify({ id, ...outcome })}\n`);
  else if (outcome.kind !== 'done') terminal.note(`${sentenceOf(request.call, id, outcome)}\n`);
  else if (request.isPreview === true) terminal.print(previewText(request.call, outcome.value as Preview));
  else terminal.print(`${JSON.stringify(outcome.value)}\n`);
  if (outcome.incomplete !== undefined) terminal.note(`${outcome.incomplete}\n`);
  if (outcome.kind === 'rejected' && outcome.reason === 'unknown-call' && !isJson)
    await noteMissingStock(world, request.call.split('.')[0] ?? '', terminal);
  if (outcome.kind === 'done' && outcome.staffCall !== undefined && request.why !== undefined && !isJson)
    terminal.note(`Recorded as staff call ${outcome.staffCall}.\n`);
  if (outcome.kind === 'done' || outcome.kind === 'waiting')
    return outcome.incomplete === undefined ? 0 : EXIT_NOT_DONE;
  return outcome.kind === 'rejected' && Object.hasOwn(statusOfRefusal, outcome.reason) ? EXIT_USAGE : EXIT_NOT_DONE;
}

/** Makes a call that a person has named. The answer to a sanction names the logs that it hasn't reached. */
export async function callByName(
  world: World,
  request: Parameters<typeof callAsOperator>[1],
  clock: Clock,
): Promise<StaffAnswer> {
  const outcome = await callAsOperator(world, request, clock);
  if (outcome.kind !== 'done' || request.isPreview === true || !SANCTIONING.test(request.call)) return outcome;
  const incomplete = await whyNotEverywhere(world, { clock });
  return incomplete === undefined ? outcome : { ...outcome, incomplete };
}

/** Returns a sentence if some players may not notice the latest sanctions yet, and otherwise `undefined`. */
export async function whyNotEverywhere(
  world: World,
  { clock }: Pick<CommandPorts, 'clock'>,
): Promise<string | undefined> {
  const answer = await callWorld(world, { call: UNREACHED_LOGS, args: null }, clock);
  // A gateway of 0.4.0 doesn't know the call, and a program's key may not ask.
  if (answer.kind === 'rejected' || (answer.kind === 'done' && answer.value.length === 0)) return undefined;
  const where = answer.kind === 'done' ? `hasn't reached ${listed(answer.value)}` : 'may not have reached all logs';
  return (
    `The change is recorded, but ${where}. Players there go on as before, until the connection is back. ` +
    "You needn't repeat the command. `bluemarble player sanctions` shows what is still missing."
  );
}

/** Says how to add a stock feature, if `feature` is one that the world lacks. */
async function noteMissingStock(world: World, feature: string, terminal: Terminal): Promise<void> {
  const { groups, regions } = world.topology;
  if ([...groups, ...regions].some(({ features }) => features.includes(feature))) return;
  const isListable = Object.hasOwn(await import('../../presets/stock.ts'), feature);
  if (isListable && !(await readStock(world))(feature)) terminal.note(`${missingStock(feature)}\n`);
}

/**
 * Calls a running world. The caller must be authenticated as its operator, or have a staff key. It's for calls that a
 * user names or confirms at run time.
 */
export function callAsOperator(
  world: CalledWorld,
  { id = newId(), ...request }: Omit<CallRequest, 'id'> & { readonly id?: string },
  clock: Clock,
  isHopeless?: () => Promise<boolean>,
): Promise<StaffAnswer> {
  const own = ownKeyFor(world);
  if (own !== undefined) return retryUntilDecided([() => askGateway(own, { ...request, id })], clock);
  // The console asks its own machine first, so that players' data stays off the network.
  const isFar = ({ name }: NodePlan): number => Number(world.actsAs !== undefined && !isHere(world, name));
  return retryUntilDecided(
    nodesForStaff(world.topology)
      .toSorted((one, other) => isFar(one) - isFar(other))
      .map((node) => () => askNode(world, node, requestOf({ ...request, id }, ANSWER_MS_MAX), clock)),
    clock,
    isHopeless,
  );
}

export interface OperatorsCall<Name extends CallName, IsPreview extends boolean = false> extends Pick<
  CallRequest,
  'why' | 'as'
> {
  readonly call: Name;
  readonly args: ArgsOf<Name>;
  readonly id?: string;
  readonly isPreview?: IsPreview;
  /** The log, for a call that several logs answer. */
  readonly region?: string | undefined;
}

type Returned<Name extends CallName, IsPreview> = IsPreview extends true ? Preview<AnswerOf<Name>> : AnswerOf<Name>;

/** Works like `callAsOperator`, with the types of the call's definition. */
export function callWorld<Name extends CallName, IsPreview extends boolean = false>(
  world: CalledWorld,
  request: OperatorsCall<Name, IsPreview>,
  clock: Clock,
  isHopeless?: () => Promise<boolean>,
): Promise<StaffAnswer<Returned<Name, IsPreview>>> {
  const answer = callAsOperator(world, { ...request, args: JSON.stringify(request.args) }, clock, isHopeless);
  // A check against the schema would refuse the answers of the previous release, during an upgrade.
  return answer as Promise<StaffAnswer<Returned<Name, IsPreview>>>;
}

/** Returns the unchecked arguments of a waiting call, or `undefined` if the call has another name. */
export function waitingArgs<Name extends CallName>(
  name: Name,
  { call, args }: Pick<WaitingCall, 'call' | 'args'>,
): { readonly [Field in keyof ArgsOf<Name>]?: unknown } | undefined {
  return call === name ? (args ?? {}) : undefined;
}

/** Works like `callWorld`, but doesn't wait for a stopped world to start. */
export function callUnlessStopped<Name extends CallName>(
  world: World,
  request: OperatorsCall<Name>,
  clock: Clock,
): Promise<StaffAnswer<AnswerOf<Name>>> {
  return callWorld(world, request, clock, () => looksStopped(world));
}

/** Whether no node runs here, and no supervisor could start one. */
async function looksStopped(world: World): Promise<boolean> {
  const question = { kind: 'status' };
  if (livingNodes(world).length > 0 || (await askControl(world.folder, question)).kind !== 'nobody') return false;
  const { kind } = await askRemoteSupervisor(world.folder, question);
  return kind === 'no-part' || kind === 'nobody';
}

/**
 * Calls all region nodes in parallel, for data that only one of them has. `isComplete` says that all answered `done`.
 * A staff key reaches only one node.
 */
export async function callEachRegionNode<Name extends CallName>(
  world: CalledWorld,
  { call, args }: Pick<OperatorsCall<Name>, 'call' | 'args'>,
  clock: Clock,
): Promise<{ readonly answers: readonly StaffAnswer[]; readonly isComplete: boolean }> {
  const request = { call, args: JSON.stringify(args) };
  if (ownKeyFor(world) !== undefined)
    return { answers: [await callAsOperator(world, request, clock)], isComplete: false };
  // An earlier call of this command may have brought an operator's folder a newer topology.
  const { topology } = (isOperatorsFolder(world.folder) && operatedWorld(world.folder)) || world;
  const nodes = topology.nodes.filter(({ kind }) => kind === 'region');
  const answers = await Promise.all(
    nodes.map((node) => askNode(world, node, requestOf({ ...request, id: newId() }, EACH_NODE_MS_MAX), clock)),
  );
  // An added gateway can't check a person's role, so its answer counts only if another node has allowed the call.
  const isAllowed = answers.some((answer, at) => answer?.kind === 'done' && nodes[at]?.isGateway !== true);
  if (world.actsAs !== undefined && !isAllowed) return { answers: [], isComplete: false };
  return {
    answers: answers.filter((answer) => answer !== undefined),
    isComplete: answers.every((answer) => answer?.kind === 'done'),
  };
}

/** Each of these commands recognizes the work of an earlier run. */
const RUN_AGAIN =
  'The answer did not come in time, so this may have happened. Run the same command again: nothing happens twice.';

/**
 * Makes one call of a command that makes several. If the call isn't done, it prints why and returns `undefined`.
 * `explain` can supply a better message for a refusal.
 */
export async function callOrReport<Name extends CallName, IsPreview extends boolean = false>(
  world: CalledWorld,
  { call, args, region, id = newId(), ...said }: OperatorsCall<Name, IsPreview>,
  { terminal, clock }: NotingPorts,
  explain: (reason: string, detail?: string) => string | undefined = () => undefined,
): Promise<{ readonly value: Returned<Name, IsPreview>; readonly staffCall?: number } | undefined> {
  const outcome = await callWorld(world, { ...said, call, args, region, id }, clock);
  if (outcome.kind === 'done') return outcome;
  const better =
    outcome.kind === 'rejected'
      ? explain(outcome.reason, outcome.detail)
      : outcome.kind === 'uncertain' && !outcome.mayBeLost
        ? RUN_AGAIN
        : undefined;
  terminal.note(`${better ?? sentenceOf(call, id, outcome)}\n`);
  return undefined;
}

function newId(): string {
  return toBase64Url(systemEntropy.bytes(ID_BYTES));
}

interface ServiceKeyRequest {
  readonly name: string;
  readonly calls: readonly string[];
  readonly days: number;
  /** The key allows all calls that an operator may make. */
  readonly isOperator: boolean;
}

/** Prints a key for a service that may make these calls, or for a tool of an operator's. */
export async function makeKey(
  { name, calls, days, isOperator }: ServiceKeyRequest,
  { folder, isJson }: AskOptions,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const fault = faultOf({ name, calls, isOperator });
  if (fault !== undefined) {
    terminal.note(`${fault}\n`);
    return EXIT_USAGE;
  }
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const endsAtMs = clock.wallMs() + days * DAY_MS;
  const key = await serviceKeyOf(world, { name, endsAtMs, calls: isOperator ? undefined : calls });
  if (world.here !== undefined && !(await isRecorded(world, { digest: digest(key), endsAtMs }, clock)))
    terminal.note(NOT_RECORDED);
  printResult(terminal, isJson, { name, calls: isOperator ? 'all' : calls, endsAtMs, key }, [key]);
  return 0;
}

const NOT_RECORDED =
  "The key works, but the world couldn't record it, so a drain may end it. For a lasting key, run this again when `bluemarble status` shows no problem.\n";

/** Tries each node only once, because a stopped world must get its keys too. */
async function isRecorded({ folder, topology }: World, key: IssuedKey, clock: Clock): Promise<boolean> {
  const call = requestOf({ call: NOTE_KEY, args: JSON.stringify(key), region: undefined, id: newId() }, ANSWER_MS_MAX);
  const untilMs = clock.monotonicMs() + DECIDED_MS_MAX;
  for (const node of nodesForStaff(topology)) {
    if ((await askNode({ folder }, node, call, clock))?.kind === 'done') return true;
    if (clock.monotonicMs() >= untilMs) break;
  }
  return false;
}

function faultOf({ name, calls, isOperator }: Omit<ServiceKeyRequest, 'days'>): string | undefined {
  if (!/^[\w.-]+$/.test(name) || name.length > KEY_NAME_MAX) {
    return `A service has a name of 1 to ${KEY_NAME_MAX} letters, digits, dots and dashes, and "${name}" is none.`;
  }
  if (isOperator && calls.length > 0) return 'Name calls, or say --all, and not both.';
  if (!isOperator && calls.length === 0) {
    return 'A key allows the calls that you name, and you named none. Add them, such as shop.grant, or say --all for all that an operator may call.';
  }
  if (calls.length > KEY_CALLS_MAX) return `A key names at most ${KEY_CALLS_MAX} calls: make several keys.`;
  const strange = calls.find((call) => !/^[^.\s]+\.[^.\s]+$/.test(call));
  return strange === undefined ? undefined : `"${strange}" is no call: write it as feature.call, such as shop.grant.`;
}

/** If the folder has no world, it prints that and returns `undefined`. A person with a staff key needs no folder. */
export function worldIn(folder: string, terminal: Terminal): World | undefined {
  const world = staffKey() === undefined ? operatedWorld(folder) : { ...ELSEWHERE, folder };
  if (world === undefined) terminal.note(`${noWorld(folder)}\n`);
  return world;
}

/** Signs a key with `world.key`, or has a supervisor sign it. */
export async function serviceKeyOf(
  { folder }: Pick<World, 'folder'>,
  key: Parameters<typeof issueKey>[1],
): Promise<string> {
  if (!isOperatorsFolder(folder))
    return issueKey(openSecrets(loadWholeKey(`${folder}/${KEY_FILE}`)), key, saltsIn(folder), systemEntropy);
  const { name, endsAtMs, calls = null } = key;
  return String(await relayedValue(folder, { kind: 'relay-service-key', name, endsAtMs, calls }, NEAR_MS_MAX));
}

/** A placeholder for a world whose folder is on another computer. */
const ELSEWHERE: Omit<World, 'folder'> = { topology: { world: '', nodes: [], groups: [], regions: [] }, basePort: 0 };

interface Sent extends Omit<CallRequest, 'id'> {
  readonly id: string;
}

/** A call as HTTP carries it, before it's signed. */
type UnsignedCall = Omit<RelayedCall, 'kind' | 'node'>;

/**
 * Tries each target in turn, until the call is decided or the time is up. If the first round reaches nobody,
 * `isHopeless` may end the tries.
 */
async function retryUntilDecided(
  asks: readonly (() => Promise<StaffAnswer | undefined>)[],
  clock: Clock,
  isHopeless?: () => Promise<boolean>,
): Promise<StaffAnswer> {
  const endsAtMs = clock.monotonicMs() + DECIDED_MS_MAX;
  let last: StaffAnswer = { kind: 'unavailable', retryAfterMs: 0 };
  let isReached = false;
  for (let turn = 0; ; turn++) {
    const outcome = await asks[turn % asks.length]?.();
    isReached ||= outcome !== undefined;
    if (turn === asks.length - 1 && !isReached && (await isHopeless?.())) return last;
    const isBlind =
      outcome?.kind === 'rejected' && outcome.staffCall === undefined && BLIND_REFUSALS.includes(outcome.reason);
    if (isBlind && last.kind === 'uncertain') return last;
    if (outcome?.kind === 'done' || outcome?.kind === 'rejected' || outcome?.kind === 'waiting') return outcome;
    if (outcome?.mayBeLost) return outcome;
    // Once the outcome is uncertain, a later `unavailable` doesn't prove that the call didn't happen.
    if (last.kind !== 'uncertain' && outcome !== undefined) last = outcome;
    if (clock.monotonicMs() >= endsAtMs) return last;
    // A node that wasn't reached says nothing about one that hasn't been tried.
    if (outcome !== undefined || turn >= asks.length - 1) await waitFor(clock, AGAIN_MS).over;
  }
}

/** Returns `undefined` if the node wasn't reached. */
async function askNode(
  { folder, actsAs }: Pick<World, 'folder' | 'actsAs'>,
  node: NodePlan,
  call: UnsignedCall,
  clock: Clock,
): Promise<StaffAnswer | undefined> {
  if (actsAs !== undefined || !isOperatorsFolder(folder)) return postSigned(folder, node, { ...call, actsAs }, clock);
  const reply = await relay(folder, { kind: 'relay-call', node: node.name, ...call }, call.answerMs);
  if (reply.kind === 'lost') return { kind: 'uncertain' };
  return reply.kind === 'answered' ? (reply.value as StaffAnswer | undefined) : undefined;
}

/** Signs the call with this folder's `world.key`, and sends it. Returns `undefined` if the node wasn't reached. */
export async function postSigned(
  folder: string,
  { host, httpPort, isGateway }: NodePlan,
  { call, query, id, body, answerMs, actsAs }: UnsignedCall & Pick<World, 'actsAs'>,
  clock: Clock,
): Promise<StaffAnswer | undefined> {
  const whole = loadWholeKey(`${folder}/${KEY_FILE}`);
  // A gateway could use an operator's key itself. It gets one that only shows where its players are.
  const secrets = openSecrets(isGateway === true ? gatewayKeyOf(whole) : whole);
  const salts = saltsIn(folder);
  const endsAtMs = clock.wallMs() + KEY_MS;
  const key =
    actsAs === undefined || isGateway === true
      ? issueKey(secrets, { name: 'operator', endsAtMs, calls: undefined }, salts)
      : issueConsoleKey(secrets, { ...actsAs, endsAtMs }, salts);
  const answer = await post(
    `http://${atHost(host, httpPort)}${CALL_PATH}${encodeURI(call)}?${query}`,
    { key, id, body },
    answerMs,
  );
  // At the end of a drain, this machine and that node get the new salts at different moments.
  // A node of the previous release can't read the console's keys.
  const isUnread = answer?.kind === 'rejected' && answer.detail?.startsWith(FOREIGN_KEY) === true;
  const isWrongKey = answer?.kind === 'rejected' && answer.reason === 'wrong-key';
  const mayPass = actsAs === undefined ? isWrongKey && saltsIn(folder) !== undefined : isWrongKey && isUnread;
  return mayPass ? { kind: 'unavailable', retryAfterMs: AGAIN_MS } : answer;
}

/** The console calls for its person, whatever key its process has. */
function ownKeyFor({ actsAs }: Pick<World, 'actsAs'>): StaffKey | undefined {
  return actsAs === undefined ? staffKey() : undefined;
}

/** An added gateway must not get an operator's key. */
function nodesForStaff({ nodes }: World['topology']): readonly NodePlan[] {
  return nodes.filter(({ kind, isGateway }) => kind === 'region' && isGateway !== true);
}

function saltsIn(folder: string): Salts | undefined {
  const world = operatedWorld(folder);
  return world && withKeptTopologies(world).topology.salts;
}

function requestOf({ call, args, id, ...said }: Sent, answerMs: number): UnsignedCall {
  const { region, why, isPreview, confirms, as } = said;
  const words = Object.entries({
    region,
    why,
    by: userName(),
    preview: isPreview === true ? '1' : undefined,
    confirms: confirms?.toString(),
    as: as?.toString(),
  });
  const query = new URLSearchParams(words.filter((word): word is [string, string] => word[1] !== undefined));
  return { call, query: query.toString(), id, body: args ?? '', answerMs };
}

function askGateway(
  { url, key }: StaffKey,
  { call, args = 'null', id, isPreview: preview, ...said }: Sent,
): Promise<StaffAnswer | undefined> {
  const body = JSON.stringify({ ...said, args: JSON.parse(args), preview });
  return post(`${url}${CALLS_PATH}${encodeURI(call)}`, { key, id, body });
}

async function post(
  url: string,
  { key, id, body }: { readonly key: string; readonly id: string; readonly body: string },
  answerMs: number = ANSWER_MS_MAX,
): Promise<StaffAnswer | undefined> {
  try {
    const headers = { authorization: `Bearer ${key}`, [ID_HEADER]: id };
    const answer = await fetch(url, { method: 'POST', headers, body, signal: AbortSignal.timeout(answerMs) });
    const outcome = (await answer.json()) as StaffAnswer | { readonly error: string };
    if ('kind' in outcome) return outcome;
    const reason = REFUSED.get(answer.status);
    if (reason !== undefined) return rejected(reason, outcome.error);
    // A gateway or a proxy may fail after it has handed the call on.
    return answer.status >= 500 ? { kind: 'uncertain' } : undefined;
  } catch (cause) {
    // A proxy whose gateway is down answers with an HTML page.
    if (cause instanceof DOMException || cause instanceof SyntaxError) return { kind: 'uncertain' };
    if (cause instanceof TypeError) return wasSent(cause.cause) ? { kind: 'uncertain' } : undefined;
    throw cause;
  }
}

/** `why` is the cause that `fetch` gives for its failure. Without a code, `fetch` refused the request itself. */
function wasSent(why: unknown): boolean {
  if (why instanceof AggregateError) return why.errors.some(wasSent);
  if (!(why instanceof Error && 'code' in why)) return false;
  return !('syscall' in why && why.syscall === 'connect') && !NOT_SENT.test(String(why.code));
}

/** Formats a preview for the terminal. */
function previewText(call: string, preview: Preview): string {
  const { outcome } = preview;
  if (outcome.kind === 'rejected')
    return `${call} would be refused: ${outcome.reason}${outcome.detail === undefined ? '' : ` (${plainText(outcome.detail)})`}.\n`;
  return [
    `${call} would return ${JSON.stringify(outcome.value)}. Nothing is done yet.`,
    ...changesIn(preview).map(plainText),
    '',
  ].join('\n');
}

/** A line for each thing that would change. */
export function changesIn({ moves, rows }: Pick<Preview, 'moves' | 'rows'>): readonly string[] {
  return [
    ...moves.map(describeMove),
    ...rows.map(({ of, key, row }) => `${of} ${key}: ${row === null ? 'deleted' : JSON.stringify(row)}`),
  ];
}

function refusedWith(call: string, id: string, { reason, detail }: Extract<StaffAnswer, { kind: 'rejected' }>): string {
  switch (reason) {
    case 'faulty-call':
      return `${call} failed and changed nothing, because its code threw. \`bluemarble status\` shows the error.`;
    case 'why-missing':
      return `${call} needs a reason for the audit log, so nothing was done. Add --why, such as --why "ticket 812".`;
    case 'key-reused':
      return `The ID ${id} was used for a call with other arguments, so nothing was done now. Give each call an ID of its own.`;
    case 'no-preview':
      return `${call} can't be previewed: ${detail ?? 'its feature keeps no tables'}.`;
    default:
      return `${call} was refused: ${reason}${detail === undefined ? '' : ` (${detail})`}.`;
  }
}

/** Ends a sentence about a silent world. It is empty unless this person uses a key of their own. */
export function gatewayHint(): string {
  return staffKey() === undefined ? '' : ' BLUEMARBLE_STAFF_URL must name a gateway: a global node takes no calls.';
}

/** Explains why a call isn't done. */
export function sentenceOf(call: string, id: string, outcome: Exclude<StaffAnswer, { kind: 'done' }>): string {
  switch (outcome.kind) {
    case 'waiting':
      return `${call} waits for a second person. Nothing is done before somebody else runs \`bluemarble access confirm ${outcome.staffCall}\`.`;
    case 'rejected':
      return plainText(refusedWith(call, id, outcome));
    case 'unavailable':
      return `${call} has not happened in this try: no node of the world could decide it. An earlier try may have succeeded. \`bluemarble status\` says what is wrong.${gatewayHint()}`;
    case 'uncertain':
      if (outcome.mayBeLost)
        return `${call} was done, but a restore or an accepted loss may have undone it. Check with \`bluemarble player who\`, \`rows find\`, \`player gift\` or \`world undo\`. If the change is missing, ask again with a new ID.`;
      return `${call} may have happened. Repeat it with --id ${id} to learn the answer: it is done once at most.`;
  }
}
