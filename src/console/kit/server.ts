// Asks the console's server, and knows who is signed in and which calls they may make.
//
// The list of calls only chooses what the page shows. A gateway decides each call.
import { rejected } from '../../base/errors.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import type { AskedCall, OfferedCall } from '../../wire/console/call-questions.ts';
import type { ConsoleQuestion, QuestionKind, Questions } from '../../wire/console/questions.ts';
import {
  ASK_PATH,
  type ConsoleWorld,
  type Refused,
  SESSION_PATH,
  type SessionAnswer,
  SIGN_IN_PATH,
  SIGN_OUT_PATH,
  type SignedIn,
  type SignedOut,
} from '../../wire/console/session.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { StaffPerson } from '../../wire/staff/gateway-questions.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { Cell } from './cell.ts';
import { SILENT, Trouble, valueIn } from './trouble.ts';

export type Call = Pick<AskedCall, 'call' | 'args' | 'region' | 'as' | 'confirms'>;

interface Working extends SignedIn {
  readonly calls: readonly OfferedCall[];
  readonly rights: readonly string[];
}

/** The server tries a call for 20 s, and may then ask which logs have a sanction. */
const ANSWER_MS_MAX = 60_000;

/** It's `undefined` until the server has answered. */
export const session: Cell<Working | SignedOut | undefined> = new Cell<Working | SignedOut | undefined>(undefined);
/** Pages may still ask who works here while the sign-in replaces them. */
let latest: Working | undefined;

function working(): Working {
  if (latest === undefined) throw new Trouble('Nobody is signed in.');
  return latest;
}

export function me(): StaffPerson {
  return working().person;
}

export function world(): ConsoleWorld {
  return working().world;
}

export function offeredCalls(): readonly OfferedCall[] {
  return working().calls;
}

/** Returns `undefined` if the world lacks the call, or the person may not make it. */
export function callFacts(call: string): OfferedCall | undefined {
  return offeredCalls().find(({ name }) => name === call);
}

/** Takes a call's name, or another name from the table of roles, such as `$history`. */
export function may(call: string): boolean {
  return callFacts(call) !== undefined || working().rights.includes(call);
}

/** A studio may have its own feature of that name, but hardly one with this call for every role. */
export function hasStockPurchases(): boolean {
  return callFacts('purchases.revenue')?.role === 'staff';
}

/** Returns the answer of a desk. Throws `Trouble` if the server refuses, or doesn't answer. */
export async function ask<Kind extends QuestionKind>(
  question: { readonly kind: Kind } & ConsoleQuestion<Kind>,
): Promise<Questions[Kind]['answer']> {
  const answer = await request<Questions[Kind]['answer']>(ASK_PATH, question);
  if (answer === undefined || isRefused(answer)) throw new Trouble(answer?.sentence ?? SILENT);
  return answer;
}

/** Returns a query's value, whose type the caller names. Throws `Trouble`. */
export async function query<Value>(
  call: string,
  args: unknown = null,
  more: Pick<Call, 'region' | 'as'> = {},
): Promise<Value> {
  return valueIn(await send<Value>({ call, args, ...more }));
}

/** Has the world try a command, and take it back. */
export function preview(call: Call): Promise<StaffAnswer<Preview>> {
  return send<Preview>(call, { isPreview: true });
}

/** Makes a call. Pages change things through `ActionButton` or `ActionForm`, which bring the ID and the reason. */
export async function send<Value = unknown>(
  call: Call,
  { id, why, isPreview }: Pick<AskedCall, 'id' | 'why' | 'isPreview'> = {},
): Promise<StaffAnswer<Value>> {
  const question = { kind: 'call', ...call, args: call.args ?? null, id, why: why || undefined, isPreview };
  const answer = await request<{ readonly outcome: StaffAnswer<Value> }>(ASK_PATH, question);
  if (answer === undefined) return { kind: 'uncertain' };
  if (!isRefused(answer)) return answer.outcome;
  return answer.reason === 'away' ? { kind: 'unavailable', retryAfterMs: 0 } : rejected('not-asked', answer.sentence);
}

/** Learns whether the session still lasts. With `isThorough`, it reads the calls again, which a publish changes. */
export async function checkSession(isThorough: boolean = false): Promise<void> {
  const before = session.value;
  const answer = await request<SessionAnswer>(SESSION_PATH);
  // A sign-in or a sign-out has overtaken this answer.
  if (session.value !== before || answer === undefined || answer.kind === 'refused') return;
  if (answer.kind === 'signed-out') return before?.kind === 'signed-out' ? undefined : session.set(answer);
  const isKnown =
    before?.kind === 'signed-in' &&
    before.person.name === answer.person.name &&
    before.person.role === answer.person.role;
  if (isThorough || !isKnown) await begin(answer);
  else latest = { ...working(), ...answer };
}

/** Returns a sentence if it fails. */
export async function signIn(key: string): Promise<string | undefined> {
  const answer = await request<SignedIn>(SIGN_IN_PATH, { key: key.trim() });
  if (answer === undefined || isRefused(answer)) return answer?.sentence ?? SILENT;
  return (await begin(answer)) ? undefined : SILENT;
}

/** Returns whether the server has ended the session. */
export async function signOut(): Promise<boolean> {
  const answer = await request<SignedOut>(SIGN_OUT_PATH, {});
  if (answer === undefined || isRefused(answer)) return false;
  location.hash = '';
  session.set(answer);
  return true;
}

async function begin(signedIn: SignedIn): Promise<boolean> {
  const before = session.value;
  const offered = await request<Questions['calls']['answer']>(ASK_PATH, { kind: 'calls' });
  if (offered === undefined || isRefused(offered)) return false;
  if (session.value !== before && session.value?.kind === 'signed-out' && before?.kind === 'signed-in') return false;
  latest = { ...signedIn, calls: offered.calls, rights: offered.rights };
  session.set(latest);
  return true;
}

/** Returns `undefined` if no answer of the console came. A proxy or a failing server may have passed the request on. */
async function request<Answer>(path: string, body?: object): Promise<Answer | Refused | undefined> {
  const sent = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const answer: unknown = await fetch(path, { ...sent, signal: AbortSignal.timeout(ANSWER_MS_MAX) })
    .then((response) => response.json())
    .catch(() => undefined);
  if (!isObject(answer) || !('kind' in answer)) return undefined;
  if (path === ASK_PATH && isRefused(answer) && answer.reason === 'signed-out') void checkSession();
  // Only the page's own server answers here.
  return answer as Answer;
}

function isRefused(answer: unknown): answer is Refused {
  return isObject(answer) && answer['kind'] === 'refused';
}
