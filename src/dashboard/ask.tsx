// Every call of every feature as a form, a studio's own first: made of the calls' own descriptions.
import type { JSX, TargetedEvent } from 'preact';
import { useState } from 'preact/hooks';
import type { Place } from '../wire/calls/calls.ts';
import type { Form } from '../wire/schema.ts';
import type { CallFacts } from '../wire/page/watch.ts';
import { type Field, fieldsOf, hintOf, orSentence, type Typed, valueOf } from '../forms/fields.ts';
import { areStacks, isSpan } from '../forms/typed-values.ts';

export interface AskProps {
  readonly calls: readonly CallFacts[];
  /** Players that a number may mean. */
  readonly near: readonly number[];
  /** Where the player stands: what calls about a place mean. */
  readonly place: Place;
  onAsk(call: string, args: unknown): void;
}

export function Ask({ calls, near, place, onAsk }: AskProps): JSX.Element {
  const [name, setName] = useState('');
  const [refusal, setRefusal] = useState('');
  const call = calls.find((each) => each.name === name);
  const features = [...Map.groupBy(calls, (each) => each.name.slice(0, each.name.lastIndexOf('.')))];
  const ask = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (call === undefined) return;
    const args = orSentence(() => valueOf(argsOf(call), typedIn(event.currentTarget)));
    setRefusal('value' in args ? '' : args.sentence);
    if ('value' in args) onAsk(call.name, call.isSurveyed ? { ...(args.value as object), at: place } : args.value);
  };
  return (
    <form class="ask" onSubmit={ask}>
      <h2>Ask anything</h2>
      <select aria-label="Call" value={name} onChange={(event) => setName(event.currentTarget.value)}>
        <option value="">Choose a call</option>
        {features.map(([feature, each]) => (
          <optgroup key={feature} label={feature}>
            {each.map((one) => (
              <option key={one.name}>{one.name}</option>
            ))}
          </optgroup>
        ))}
      </select>
      {call !== undefined && (
        <>
          <p class="soft">
            {call.promise} {call.kind}
            {call.isSurveyed ? ', about the place where you stand' : ''}
          </p>
          {fieldsOf(argsOf(call)).map((field) => (
            <Input key={`${name} ${field.path}`} field={field} />
          ))}
          <datalist id="near">
            {near.map((player) => (
              <option key={player} value={player} />
            ))}
          </datalist>
          <button type="submit">Ask</button>
          {refusal !== '' && <output class="bad">{refusal}</output>}
        </>
      )}
    </form>
  );
}

/** Without the place, which is where the player stands. */
function argsOf({ args, isSurveyed }: CallFacts): Form {
  if (!isSurveyed || args.kind !== 'object') return args;
  return { ...args, fields: Object.fromEntries(Object.entries(args.fields).filter(([name]) => name !== 'at')) };
}

export function typedIn(form: HTMLFormElement): Typed {
  return Object.fromEntries([...new FormData(form)].map(([path, text]) => [path, String(text)]));
}

export function Input({ field: { path, form, fallback } }: { readonly field: Field }): JSX.Element {
  const words = choicesOf(form);
  return (
    <label>
      {path === '' ? 'arguments' : path}
      {words === undefined ? (
        <input
          name={path}
          placeholder={
            fallback === undefined || areStacks(form)
              ? hintOf(form, path)
              : `${Array.isArray(fallback) && fallback.length === 0 ? 'none' : JSON.stringify(fallback)} if left out`
          }
          inputMode={form.kind === 'integer' && !isSpan(path) ? 'numeric' : 'text'}
          list="near"
          autocomplete="off"
        />
      ) : (
        <select name={path}>
          {/* A list starts at its first option, which must be the default. */}
          {(fallback === undefined ? words : [...new Set([String(fallback ?? ''), ...words])]).map((word) => (
            <option key={word}>{word}</option>
          ))}
        </select>
      )}
    </label>
  );
}

function choicesOf(form: Field['form']): readonly string[] | undefined {
  if (form.kind !== 'optional')
    return form.kind === 'word' ? form.words : form.kind === 'flag' ? ['true', 'false'] : undefined;
  const words = choicesOf(form.of);
  return words && ['', ...words];
}
