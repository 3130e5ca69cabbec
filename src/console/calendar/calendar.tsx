// The page "Calendar": planned entries on a time line, the present settings, the cells of sheets, and past entries.
import type { JSX } from 'preact';
import { LIST_SETTINGS, PLAN_ENTRY, type SettingsList } from '../../wire/settings/calendar-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { type Address, addressOf } from '../kit/address.ts';
import { Card, Heading, Note, Tabs } from '../kit/parts.tsx';
import { may, send } from '../kit/server.ts';
import { valueIn } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { PastEntries, PlannedEntries } from './entries.tsx';
import { planning } from './plan-action.ts';
import { Reach } from './reach.tsx';
import { SettingsTable, Sheet } from './settings-table.tsx';

/** A longer form helps nobody. Each setting also has its own button. */
const EVENT_FIELDS_MAX = 30;

export function Calendar({ parts, query }: Address): JSX.Element {
  const calendar = useAnswer(readCalendar, []);
  const list = calendar.value;
  const offersEvent = list && may(PLAN_ENTRY) && list.settings.length > 1 && list.settings.length <= EVENT_FIELDS_MAX;
  return (
    <>
      <Heading
        title="Calendar"
        actions={offersEvent && <ActionButton {...planning(list.settings, list)} look="primary" />}
      >
        Change the game's settings now or later, without a publish.
      </Heading>
      <Loaded from={calendar}>
        {(found) =>
          found === null ? (
            <Note>
              This world has no live settings. An engineer adds them with <code>settings()</code> in the world file.
            </Note>
          ) : (
            <Sections list={found} parts={parts} query={query} />
          )
        }
      </Loaded>
    </>
  );
}

/** Returns `null` for a world without settings. */
async function readCalendar(): Promise<SettingsList | null> {
  const answer = await send<SettingsList>({ call: LIST_SETTINGS, args: {} });
  return answer.kind === 'rejected' && answer.reason === 'unknown-call' ? null : valueIn(answer);
}

function Sections({ list, parts: [tab = '', sheet], query }: Address & { readonly list: SettingsList }): JSX.Element {
  const shownSheet = tab === 'sheets' ? list.sheets.find(({ name }) => name === sheet) : undefined;
  const tabs = [
    { title: 'Settings and plans', href: addressOf(['calendar']), isCurrent: tab !== 'past' && !shownSheet },
    ...list.sheets.map((each) => ({
      title: each.name,
      href: addressOf(['calendar', 'sheets', each.name]),
      isCurrent: each === shownSheet,
    })),
    { title: 'Past entries', href: addressOf(['calendar', 'past']), isCurrent: tab === 'past' },
  ];
  return (
    <>
      <Tabs label="Parts of the calendar" tabs={tabs} />
      {tab === 'past' ? (
        <PastEntries />
      ) : shownSheet ? (
        <Sheet key={shownSheet.name} sheet={shownSheet} list={list} find={query['find'] ?? ''} />
      ) : (
        <>
          <PlannedEntries nowMs={list.nowMs} days={query['days']} />
          <Card title="Settings">
            <SettingsTable
              label="Present values"
              settings={list.settings}
              list={list}
              empty="The world has only sheets."
            />
          </Card>
        </>
      )}
      <Reach realms={list.realms} />
    </>
  );
}
