// The page "Approvals": the calls that wait for a second person, each with its preview and its totals.
import type { JSX } from 'preact';
import { grouped } from '../../base/grouped.ts';
import type { AwaitedCall } from '../../wire/console/call-questions.ts';
import { isObject } from '../../wire/json-checks.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { tryOut } from '../kit/action.ts';
import { type Address, addressOf, numberIn } from '../kit/address.ts';
import { callSentence, changeSentences, type NameOf, playersIn } from '../kit/call-words.ts';
import { Card, Facts, Heading, Note, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { ask, callFacts, may, me } from '../kit/server.ts';
import { deedOf } from '../kit/staff-words.ts';
import { Trouble } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count, joined, valueText } from '../kit/words.ts';

/** Somebody who works alone may confirm their own call after this time, if they have the world's key. */
const OWN_AFTER_MS = 3_600_000;

export function Approvals({ parts: [first], query }: Address): JSX.Element {
  const only = numberIn(first);
  const after = only === undefined ? (numberIn(query['after']) ?? 0) : only - 1;
  const reading = useAnswer(async () => {
    const calls = (await ask({ kind: 'waiting', after })).calls.filter(
      ({ staffCall }) => only === undefined || staffCall === only,
    );
    const last = calls.at(-1)?.staffCall;
    const hasMore =
      only === undefined && last !== undefined && (await ask({ kind: 'waiting', after: last })).calls.length > 0;
    return {
      calls,
      next: hasMore ? last : undefined,
      nameOf: await namesOf(calls.flatMap(({ args }) => playersIn(args))),
    };
  }, [after, only]);
  return (
    <>
      {after + (only ?? 0) > 0 && <a href={addressOf(['approvals'])}>← All approvals</a>}
      <Heading title="Approvals">
        These requests reach many players, can't be undone, or exceed a daily limit. The oldest comes first.
      </Heading>
      <Loaded from={reading}>
        {({ calls, next, nameOf }) => (
          <>
            {calls.length === 0 && (
              <p class="card empty">
                {only === undefined
                  ? 'Nothing waits for a second person.'
                  : `Request ${only} doesn't wait any more. The staff log shows its outcome.`}
              </p>
            )}
            {calls.map((call) => (
              <Request key={call.staffCall} waiting={call} nameOf={nameOf} />
            ))}
            {next !== undefined && (
              <a class="button" href={addressOf(['approvals'], { after: next })}>
                Show newer requests
              </a>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

interface RequestProps {
  readonly waiting: AwaitedCall;
  readonly nameOf: NameOf;
}

function Request({ waiting, nameOf }: RequestProps): JSX.Element {
  const { staffCall, by, why, atMs, totals, notes, args, shownArgs, isInRole } = waiting;
  const isHidden = shownArgs === '';
  const [player] = playersIn(args);
  const details = Object.entries(isObject(args) ? args : {}).filter(
    ([name, value]) => name !== 'player' && name !== 'by' && valueText(value, name) !== 'none',
  );
  return (
    <Card title={`Request ${staffCall}`} actions={<Decision waiting={waiting} nameOf={nameOf} />}>
      <p class="question">{requestText(waiting, nameOf)}</p>
      <Facts
        rows={[
          !isHidden && ['In all', totalsText(waiting)],
          player !== undefined && ['Player', <PlayerLink player={player} name={nameOf(player)} />],
          [
            'Asked by',
            <>
              {by},{' '}
              <a href={addressOf(['approvals', staffCall])}>
                <Time atMs={atMs} />
              </a>
            </>,
          ],
          why !== '' && ['Reason', <bdi>{why}</bdi>],
          details.length > 0 && ['Details', <bdi>{valueText(Object.fromEntries(details))}</bdi>],
        ]}
      />
      {isHidden && <p class="soft">Your role can't read the details.</p>}
      {totals === null && isInRole && <Note tone="warn">Look again before you approve this.</Note>}
      {notes
        .filter((note) => !note.includes('`bluemarble'))
        .map((note) => (
          <p class="soft">{note}</p>
        ))}
    </Card>
  );
}

function Decision({ waiting, nameOf }: RequestProps): JSX.Element {
  const { staffCall, by, atMs, isInRole } = waiting;
  const isBarred = by === me().name && (me().limits !== undefined || Date.now() < atMs + OWN_AFTER_MS);
  return (
    <>
      {isBarred && <small>You asked for this, so a colleague must approve it.</small>}
      {!isBarred && !isInRole && <small>Your role can't approve this.</small>}
      {may('staff.decline') && (
        <ActionButton
          name={`decline ${staffCall}`}
          title={`Decline request ${staffCall}`}
          verb="Decline"
          toCall={() => ({ call: 'staff.decline', args: { staffCall } })}
          says={() => [`Decline request ${staffCall} of ${by}`, 'Nobody can approve it afterwards.']}
        />
      )}
      {!isBarred && isInRole && (
        <ActionButton
          name={`approve ${staffCall}`}
          title={`Approve request ${staffCall}`}
          verb="Approve"
          look="primary"
          hasNoReason
          toCall={() => ({ call: 'staff.confirm', confirms: staffCall })}
          says={async () => [
            requestText(waiting, nameOf),
            `In all: ${totalsText(waiting)}`,
            ...(await previewOf(waiting)),
          ]}
        />
      )}
    </>
  );
}

/** Tries the call as the world is now. A failed try only warns, because the approver's own try may differ. */
async function previewOf({ call, args }: AwaitedCall): Promise<readonly string[]> {
  try {
    // The list doesn't say which region a call is for.
    const isTriable = args !== undefined && callFacts(call)?.isRegional === false;
    const tried = !isTriable ? undefined : await tryOut({ call, args: withoutAuthor(args) });
    return tried === undefined
      ? ["The world can't try this call beforehand."]
      : changeSentences({ call }, tried, await namesOf(playersIn(args, tried.moves)));
  } catch (cause) {
    if (cause instanceof Trouble) return [`A try has failed just now. ${cause.message}`];
    throw cause;
  }
}

/** The gateway writes `by` itself. */
function withoutAuthor(args: unknown): unknown {
  return isObject(args) ? Object.fromEntries(Object.entries(args).filter(([name]) => name !== 'by')) : args;
}

/** A span begins when the call is approved. */
function requestText({ call, args, shownArgs }: AwaitedCall, nameOf: NameOf): string {
  return args === undefined
    ? deedOf({ call, args: shownArgs, player: 0, atMs: Date.now() }, nameOf)
    : callSentence({ call, args }, nameOf, Date.now());
}

function totalsText({ totals }: AwaitedCall): string {
  if (totals === null) return "the totals can't be read now.";
  const { gold, items, stacks = [], players } = totals;
  const goods = [
    gold > 0 && `${grouped(gold)} gold`,
    items > 0 && count(items, 'item'),
    ...stacks.map((stack) => valueText(stack)),
  ];
  return `${joined(goods.filter((part) => part !== false)) || 'no goods'}${players === 0 ? '' : `, for ${count(players, 'player')}`}.`;
}
