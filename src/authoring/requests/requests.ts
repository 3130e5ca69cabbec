// The requests of a world: which features answer them, and what arguments they take.
//
// `world.ts` makes one for a world that has requests. `ask.ts` and the two features that carry requests look them up here.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import { roundDecimals, storedDecimals } from '../../wire/decimals.ts';
import { REQUEST_BYTES_MAX } from '../../wire/events/requests.ts';
import { formOf, type Schema } from '../../wire/schema.ts';
import { fittingJson, plain } from '../core/answer.ts';
import { argsSchema, isStandard } from '../core/arguments.ts';
import type { Names } from '../core/names.ts';
import type { Run, SomeFeature } from '../core/plan.ts';
import { picked } from '../core/push.ts';

type Features = Readonly<Record<string, SomeFeature>>;

export interface KnownRequest {
  /** The name of the feature that answers it. */
  readonly feature: string;
  /** The request's name as `feature.request`. */
  readonly call: string;
  readonly run: Run;
  readonly args: Schema<unknown>;
}

export class Requests {
  readonly #names: Names;
  /** A renamed feature's requests also stand here under its former name, because some may be under way. */
  readonly #byCall = new Map<string, KnownRequest>();
  /** Has the feature and the request of each `.replied()`. */
  readonly #heard = new Set<string>();

  /** Returns `undefined` for a world without requests. Throws `InvalidInputError` for a wrong use of them. */
  static of(features: Features, names: Names): Requests | undefined {
    const using = Object.entries(features).filter(
      ([, { '~plan': plan }]) => (plan.requests ?? plan.replied) !== undefined,
    );
    if (using.length === 0) return undefined;
    const requests = new Requests(features, names);
    for (const [name, feature] of using) {
      refuseMisuse(name, feature);
      for (const { from, request } of feature['~plan'].replied ?? [])
        requests.#heard.add(`${name} ${requests.named(from, request, name).call}`);
    }
    return requests;
  }

  private constructor(features: Features, names: Names) {
    this.#names = names;
    for (const [feature, { '~plan': plan }] of Object.entries(features)) {
      for (const [request, run] of Object.entries(plan.requests ?? {})) {
        const known = { feature, call: `${feature}.${request}`, run, args: argsSchema(run.args) };
        const former = `${plan.formerly ?? feature}.${request}`;
        if (!this.#byCall.has(former)) this.#byCall.set(former, known);
        this.#byCall.set(known.call, known);
      }
    }
  }

  /** The names of the features that answer requests. */
  get answering(): readonly string[] {
    return [...new Set(Array.from(this.#byCall.values(), ({ feature }) => feature))];
  }

  /** Returns whether the feature has a `.replied()` for the request. */
  isHeard({ call }: KnownRequest, feature: string): boolean {
    return this.#heard.has(`${feature} ${call}`);
  }

  find(call: string): KnownRequest | undefined {
    return this.#byCall.get(call);
  }

  /** Finds a request as an author names it. `asker` is the feature that names it, for messages. */
  named(to: SomeFeature, request: string, asker: string): KnownRequest {
    if (to?.kind !== 'feature')
      throw new InvalidInputError(`"${asker}" names a request without its feature: write ask(shop, 'buy', args)`);
    const feature = this.#names.of(to, asker);
    const known = this.find(`${feature}.${request}`);
    if (known !== undefined) return known;
    throw new InvalidInputError(`"${feature}" has no request "${request}": add it with .requests({ … })`);
  }
}

/** Returns the JSON in which a request's arguments travel. Throws `InvalidInputError` if the request doesn't take them. */
export function writtenArgs({ call, run, args: schema }: KnownRequest, given: unknown): string {
  const { args: taken } = run;
  // An author may pass a whole row. Only the described fields travel.
  const said = taken === undefined ? null : isStandard(taken) ? given : picked(taken as Columns, given ?? {});
  // A rule has computed them, so its decimals are rounded.
  const json = fittingJson(
    roundDecimals(formOf(schema), plain(said)),
    `the arguments of ${call} have`,
    REQUEST_BYTES_MAX,
  );
  schema.parse(JSON.parse(json), call);
  return json;
}

/** Returns the checked arguments, or the error that says why the request doesn't take them. */
export function readArgs({ call, args: schema }: KnownRequest, json: string): unknown {
  try {
    return schema.parse(storedDecimals(formOf(schema), JSON.parse(json), call), call);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause;
    throw cause;
  }
}

/** Node runs world files without checking their types. */
function refuseMisuse(name: string, { guarantee, '~plan': plan }: SomeFeature): void {
  if (plan.requests !== undefined && guarantee !== 'linearizable')
    throw new InvalidInputError(`"${name}" is ${guarantee}: only a linearizable feature answers requests`);
  if (plan.replied !== undefined && guarantee !== 'regional')
    throw new InvalidInputError(`"${name}" is ${guarantee}: only a regional feature asks, and gets replies`);
  const calls = { ...plan.commands, ...plan.queries };
  const twice = Object.keys(plan.requests ?? {}).find((request) => Object.hasOwn(calls, request));
  if (twice !== undefined)
    throw new InvalidInputError(`${name}.${twice} is a request and a call: give one of them another name`);
}
