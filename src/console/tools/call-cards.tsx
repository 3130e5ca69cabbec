// Turns calls into forms, by their own descriptions. A command gets a preview and a reason, and a query shows its answer.
//
// The page "Tools" shows the studio's calls. A player's page shows those that name a player, who is then filled in.
import type { JSX, TargetedEvent } from 'preact';
import { useState } from 'preact/hooks';
import type { Typed } from '../../forms/fields.ts';
import type { OfferedCall } from '../../wire/console/call-questions.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { callTitle } from '../kit/call-words.ts';
import { FieldInput } from '../kit/field-input.tsx';
import { type Field, fieldsFor, isOptional, readFields, type Values } from '../kit/field-values.ts';
import { Card } from '../kit/parts.tsx';
import { findOnePlayer } from '../kit/players.tsx';
import { type Call, hasStockPurchases, offeredCalls, send, world } from '../kit/server.ts';
import { valueIn } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { Value } from '../kit/values.tsx';
import { joined, labelOf } from '../kit/words.ts';

interface CallProps {
  readonly offered: OfferedCall;
  /** The player whose page this is. */
  readonly about?: { readonly player: number; readonly name: string } | undefined;
}

/** No argument has this name. */
const REGION = '$region';
/** These stock calls name a player, and have no form of their own. */
const STOCK_TOOLS: readonly string[] = ['mail.post', 'land.assign', 'erasures.erase', 'erasures.keep'];
/** The engine adds these to every feature, for the command line. */
const ADDED = /^\$|\.(?:\$.*|rows-of|row-counts)$/;
/** The stock `purchases` is kept like a studio's code. Other pages have these of its calls. */
const OF_ORDERS = /^purchases\.(?:find|of|unclaimed|revenue|check|assign|forgive)$/;

export function isStudios({ name, isOwn }: OfferedCall): boolean {
  return isOwn && !ADDED.test(name) && !(OF_ORDERS.test(name) && hasStockPurchases());
}

export function callsAboutPlayers(): readonly OfferedCall[] {
  const namesPlayer = ({ args }: OfferedCall): boolean =>
    args.kind === 'object' && Object.hasOwn(args.fields, 'player');
  return offeredCalls().filter((each) => namesPlayer(each) && (isStudios(each) || STOCK_TOOLS.includes(each.name)));
}

export function CallCards({
  calls,
  about,
}: { readonly calls: readonly OfferedCall[] } & Pick<CallProps, 'about'>): JSX.Element {
  return (
    <>
      {[...Map.groupBy(calls, ({ name }) => name.slice(0, name.lastIndexOf('.')))].map(([feature, some]) => (
        <Card key={feature} title={labelOf(feature)}>
          {some.map((offered) => (
            <div key={offered.name} class="tool stack">
              {offered.mode === 'command' ? (
                <Command offered={offered} about={about} />
              ) : (
                <Query offered={offered} about={about} />
              )}
            </div>
          ))}
        </Card>
      ))}
    </>
  );
}

function Command({ offered, about }: CallProps): JSX.Element {
  const { name } = offered;
  const fields = fieldsOfCall({ offered, about });
  const [result, setResult] = useState<unknown>(null);
  return (
    <>
      <div class="heading">
        <Title name={name} fields={fields} />
        <ActionButton
          name={`call ${name} ${about?.player}`}
          title={about === undefined ? callTitle(name) : `${callTitle(name)} for ${about.name}`}
          label="Open"
          verb="Do it"
          look="small"
          fields={fields}
          toCall={(values) => callOf({ offered, about }, values)}
          onDone={setResult}
        />
      </div>
      {result !== null && result !== undefined && <Value value={result} name="answer" />}
    </>
  );
}

function Query({ offered, about }: CallProps): JSX.Element {
  const fields = fieldsOfCall({ offered, about });
  const [typed, setTyped] = useState<Typed>({});
  const [faults, setFaults] = useState<Typed>({});
  const [asked, setAsked] = useState<{ readonly call: Call; readonly turn: number } | undefined>(undefined);
  const submit = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const read = await readFields(fields, typed);
    setFaults(read.faults);
    setAsked(
      Object.keys(read.faults).length > 0
        ? undefined
        : { call: callOf({ offered, about }, read.values), turn: (asked?.turn ?? 0) + 1 },
    );
  };
  return (
    <>
      <form class="stack" aria-label={callTitle(offered.name)} onSubmit={(event) => void submit(event)}>
        <div class="heading">
          <Title name={offered.name} fields={[]} />
          <button type="submit" class="small">
            Show
          </button>
        </div>
        <div class="fields" hidden={fields.length === 0}>
          {fields.map((field) => (
            <FieldInput
              key={field.name}
              field={field}
              text={typed[field.name] ?? field.initial ?? ''}
              fault={faults[field.name]}
              onText={(text) => setTyped({ ...typed, [field.name]: text })}
            />
          ))}
        </div>
      </form>
      {asked !== undefined && <Answer key={asked.turn} call={asked.call} />}
    </>
  );
}

function Answer({ call }: { readonly call: Call }): JSX.Element {
  const reading = useAnswer(async () => ({ value: valueIn(await send(call)) }), [call]);
  return <Loaded from={reading}>{({ value }) => <Value value={value} name={call.call} />}</Loaded>;
}

function Title({ name, fields }: { readonly name: string; readonly fields: readonly Field[] }): JSX.Element {
  return (
    <div>
      <h3>{labelOf(name.slice(name.lastIndexOf('.') + 1))}</h3>
      {fields.length > 0 && <small>Asks for {joined(fields.map(({ label }) => label.toLowerCase()))}.</small>}
    </div>
  );
}

function fieldsOfCall({ offered: { args, isRegional }, about }: CallProps): readonly Field[] {
  const region: Field = { name: REGION, label: 'Region', form: { kind: 'word', words: world().regions } };
  const own = fieldsFor(args, about === undefined ? [] : ['player']).map((field): Field => {
    if (field.name !== 'player') return field;
    return {
      ...field,
      hint: 'Their name or number.',
      read: (text) => (text === '' && isOptional(field) ? null : findOnePlayer(text)),
    };
  });
  return isRegional ? [region, ...own] : own;
}

function callOf(
  { offered: { name: call, args: form }, about }: CallProps,
  { [REGION]: region, ...values }: Values,
): Call {
  const args = form.kind === 'object' ? { ...values, ...(about && { player: about.player }) } : (values[''] ?? null);
  return { call, args, ...(typeof region === 'string' && { region }) };
}
