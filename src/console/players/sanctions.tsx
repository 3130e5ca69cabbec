// A player's mutes, bans and holds, and the forms that impose, change and end them.
//
// The player's page and the page of a report both show these buttons.
import type { JSX } from 'preact';
import { isInForce, type Sanction, SANCTION_REASON_MAX } from '../../wire/staff/sanction-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { usualSentences } from '../kit/action.ts';
import { addressOf } from '../kit/address.ts';
import { fieldsFor, type Field } from '../kit/field-values.ts';
import { Badge, Card, Facts, Time } from '../kit/parts.tsx';
import { type Call, callFacts, may, query } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { untilText } from '../kit/words.ts';

export interface Who {
  readonly player: number;
  readonly name: string;
}

export interface Imposed extends Pick<Sanction, 'kind' | 'reason' | 'atMs' | 'untilMs'> {
  readonly by: string;
  readonly note: string;
  readonly report: number | null;
}

const KINDS = {
  mute: { verb: 'Mute', state: 'Muted', end: 'unmute', means: "They play on, but can't send text to others." },
  hold: {
    verb: 'Hold goods',
    state: 'Goods held',
    end: 'release',
    means: "They play on, but can't give, sell or spend.",
  },
  ban: {
    verb: 'Ban',
    state: 'Banned',
    end: 'unban',
    means: 'They leave the game at once, and can read the reason and appeal.',
  },
} as const;
type Kind = keyof typeof KINDS;
type Punishment = Imposed & { readonly kind: Kind };

const LENGTHS = ['1 hour', '1 day', '7 days', '30 days', 'for good'].map((length) => [length, length] as const);

/** The list also has ended sessions, which punish nobody. */
function punishmentsIn(list: readonly Imposed[]): readonly Punishment[] {
  return list.filter((each): each is Punishment => Object.hasOwn(KINDS, each.kind));
}

export function SanctionBadges({ list }: { readonly list: readonly Imposed[] }): JSX.Element {
  const inForce = punishmentsIn(list).filter((each) => isInForce(each, Date.now()));
  return (
    <>
      {inForce.map(({ kind, untilMs }) => (
        <Badge tone="bad">{`${KINDS[kind].state} ${untilText(untilMs)}`}</Badge>
      ))}
    </>
  );
}

/** `report` is the case that leads to the sanction. */
export function SanctionButtons({
  who,
  report = null,
}: {
  readonly who: Who;
  readonly report?: number | null;
}): JSX.Element {
  const kinds = (['mute', 'hold', 'ban'] as const).filter((kind) => may(`moderation.${kind}`));
  return (
    <>
      {kinds.map((kind) => (
        <ActionButton
          name={`${kind} ${who.player} ${report}`}
          title={kind === 'hold' ? `Hold the goods of ${who.name}` : `${KINDS[kind].verb} ${who.name}`}
          verb={KINDS[kind].verb}
          isDanger={kind === 'ban'}
          fields={sanctionFields()}
          toCall={(values) => imposing(kind, who, { ...values, report })}
          says={async (call, tried) => [...(await usualSentences(call, tried)).slice(0, 1), KINDS[kind].means]}
          why={() => (report === null ? '' : `report ${report}`)}
        />
      ))}
    </>
  );
}

/** The world answers `done` to a sanction that a longer one outlasts, and changes nothing. So this refuses it. */
async function imposing(kind: Kind, { player, name }: Who, args: Readonly<Record<string, unknown>>): Promise<Call> {
  const endsAtMs = typeof args['forMs'] === 'number' ? Date.now() + args['forMs'] : Infinity;
  const known = (await query<readonly Imposed[]>('moderation.list', { player })).find((each) => each.kind === kind);
  if (known !== undefined && (known.untilMs ?? Infinity) > endsAtMs)
    throw new Trouble(
      `${name} has a ${kind} ${untilText(known.untilMs)}, which would stay. To shorten it, choose "Change" under the player's sanctions.`,
    );
  return { call: widest(kind, kind), args: { ...args, player } };
}

/** Leads have calls for bans of any length. */
function widest(call: string, kind: Kind): string {
  return kind === 'ban' && may(`moderation.${call}Longer`) ? `moderation.${call}Longer` : `moderation.${call}`;
}

function sanctionFields(former?: Imposed): readonly Field[] {
  const all = fieldsFor(callFacts('moderation.mute')?.args ?? { kind: 'nothing' });
  const changed = (name: string, changes: Partial<Field>): readonly Field[] =>
    all.filter((field) => field.name === name).map((field) => ({ ...field, ...changes }));
  return [
    ...changed('forMs', {
      label: 'How long',
      shortcuts: LENGTHS,
      hint: 'Or type a time, such as 30m, 12h or 2 weeks.',
    }),
    ...changed('reason', {
      label: 'What the player reads',
      hint: `Up to ${SANCTION_REASON_MAX} characters.`,
      initial: former?.reason ?? '',
    }),
    ...changed('note', { label: 'Note for staff', hint: '', initial: former?.note ?? '' }),
  ];
}

export function Sanctions({ who, list }: { readonly who: Who; readonly list: readonly Imposed[] }): JSX.Element {
  const shown = punishmentsIn(list);
  return (
    <Card title="Sanctions">
      {shown.length === 0 && <p class="soft">No mute, hold or ban.</p>}
      {shown.map((each) => (
        <OneSanction key={each.kind} who={who} sanction={each} />
      ))}
    </Card>
  );
}

function OneSanction({
  who: { player, name },
  sanction,
}: {
  readonly who: Who;
  readonly sanction: Punishment;
}): JSX.Element {
  const { kind, untilMs, reason, note, by, atMs, report } = sanction;
  const isActive = isInForce(sanction, Date.now());
  return (
    <div class="sanction">
      <div class="heading">
        <h3 class={isActive ? 'bad' : 'soft'}>
          {KINDS[kind].state}
          {isActive ? ` ${untilText(untilMs)}` : untilMs === 0 ? ', ended by staff' : ', over'}
        </h3>
        {isActive && may('moderation.replace') && (
          <div class="row">
            <ActionButton
              name={`change ${kind} ${player}`}
              title={`Change the ${kind} of ${name}`}
              verb="Change"
              look="small"
              fields={sanctionFields(sanction)}
              toCall={(values) => ({ call: widest('replace', kind), args: { ...values, player, kind, report } })}
            >
              <p>It lasts {untilText(untilMs)}. The new time counts from now.</p>
            </ActionButton>
            <ActionButton
              name={`end ${kind} ${player}`}
              title={`End the ${kind} of ${name}`}
              verb="End"
              look="small"
              toCall={() => ({ call: widest(KINDS[kind].end, kind), args: { player } })}
            />
          </div>
        )}
      </div>
      <Facts
        rows={[
          ['They read', <bdi>{reason}</bdi>],
          note !== '' && ['Note', <bdi>{note}</bdi>],
          [
            'By',
            <>
              {by}, <Time atMs={atMs} />
            </>,
          ],
          report !== null && may('cases.get') && ['Cause', <a href={addressOf(['cases', report])}>Report {report}</a>],
        ]}
      />
    </div>
  );
}
