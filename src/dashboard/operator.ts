// The buttons that change the world: what they ask of the supervisor, and with which right.
//
// The key comes behind the `#` of the page's address, which browsers send to nobody. It is taken out of the address bar
// and kept in memory, and for this tab alone where the page is loaded anew.
import type { LinkFault } from '../wire/peers/link-faults.ts';
import type { SupportAnswer, SupportQuestion } from '../wire/staff/support-questions.ts';
import type { TablesAnswer, TablesQuestion } from '../wire/page/table-questions.ts';
import type { ChangeAnswer } from '../wire/topology/change-answer.ts';
import type { ChangeQuestion } from './changes.ts';

const STORED = 'operator';

/** Questions of `host/operator.ts` that the page asks. */
export type Order =
  | { readonly kind: 'kill' | 'pause' | 'resume' | 'restart'; readonly nodes: readonly string[] }
  | { readonly kind: 'partition'; readonly sides: string; readonly fault: LinkFault }
  | { readonly kind: 'heal' };

export const VANISH: LinkFault = { cut: 'silent', delayMs: 0, jitterMs: 0, lossPerMille: 0 };
export const SLOW: LinkFault = { cut: 'no', delayMs: 300, jitterMs: 50, lossPerMille: 20 };

type Asked = TablesQuestion | SupportQuestion | ChangeQuestion;
type AnswerTo<Question> = Question extends SupportQuestion
  ? SupportAnswer
  : Question extends ChangeQuestion
    ? ChangeAnswer
    : TablesAnswer;

export class Operator {
  #key: string | undefined = sessionStorage.getItem(STORED) ?? undefined;
  readonly #onWrongKey: () => void;

  /** `onWrongKey` is called when the world has refused the key, which is then forgotten. */
  constructor(onWrongKey: () => void) {
    this.#onWrongKey = onWrongKey;
    this.takeKeyFromAddress();
  }

  /** Uses the key behind the `#` of the page's address, if it has one. */
  takeKeyFromAddress(): void {
    const key = location.hash.slice(1);
    if (key === '') return;
    history.replaceState(null, '', location.pathname + location.search);
    this.useKey(key);
  }

  get mayOrder(): boolean {
    return this.#key !== undefined;
  }

  /** As the page's address has it, or the address itself. */
  useKey(text: string): void {
    // A header can't carry other characters, and the world must get the wrong key to refuse it.
    const key = (text.trim().split('#').at(-1) ?? '').replaceAll(/[^!-~]/g, '?');
    this.#key = key === '' ? undefined : key;
    if (key === '') sessionStorage.removeItem(STORED);
    else sessionStorage.setItem(STORED, key);
    // Any question shows whether the key is right.
    void this.ask({ kind: 'editable-columns' });
  }

  /** One sentence: what was done, or why not. */
  async order(order: Order): Promise<string> {
    if (this.#key === undefined) return "This needs the operator's key.";
    const answer = await this.#post(order);
    return answer === undefined ? 'The world does not answer.' : sentenceOf(answer);
  }

  /** Asks about tables, a player or a change. Returns `undefined` if the world doesn't answer, or the key is wrong. */
  async ask<Question extends Asked>(question: Question): Promise<AnswerTo<Question> | undefined> {
    const answer = this.#key === undefined ? undefined : await this.#post(question);
    // Only the page's own server answers here, of the same build.
    return answer !== undefined && 'kind' in answer ? (answer as AnswerTo<Question>) : undefined;
  }

  async #post(question: Order | Asked): Promise<object | undefined> {
    const key = this.#key;
    try {
      const answer = await fetch('/v1/operate', {
        method: 'POST',
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
        body: JSON.stringify(question),
      });
      if (answer.status === 401 && key === this.#key) {
        this.useKey('');
        this.#onWrongKey();
      }
      return (await answer.json()) as object;
    } catch {
      return undefined;
    }
  }
}

/** Reads the supervisor's `Answer`, or its server's refusal. */
function sentenceOf(answer: unknown): string {
  if (typeof answer !== 'object' || answer === null) return '';
  const { deeds, text, sentence, error } = answer as Record<string, unknown>;
  if (Array.isArray(deeds)) return deeds.map((deed: { readonly text: string }) => deed.text).join('; ');
  return String(text ?? sentence ?? error ?? '');
}
