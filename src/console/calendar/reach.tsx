// Shows each realm's clock, and which of its logs have the calendar's latest change.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { CALENDAR_REACH, type LogReach, SET_TIME_ZONE, type SettingsList } from '../../wire/settings/calendar-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { Badge, Card, type Column, Note, Table } from '../kit/parts.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, refresh, useAnswer } from '../kit/use-answer.tsx';
import { count, joined, timeText } from '../kit/words.ts';
import { settingZone } from './plan-action.ts';

type Realm = SettingsList['realms'][number];

export function Reach({ realms }: Pick<SettingsList, 'realms'>): JSX.Element {
  // The former answer stays during a read, but says nothing about the change that was just made.
  const [checks, setChecks] = useState(0);
  const reach = useAnswer(() => {
    setChecks((before) => before + 1);
    return query<readonly LogReach[]>(CALENDAR_REACH).finally(() => setChecks((before) => before - 1));
  }, []);
  const again = (
    <button type="button" class="small" onClick={refresh}>
      Check again
    </button>
  );
  return (
    <Card title="Realms" actions={again}>
      <Loaded from={reach}>
        {(logs) => (
          <>
            <div role="status" aria-busy={checks > 0}>
              {checks > 0 ? 'Asking the logs …' : <Summary logs={logs} />}
            </div>
            <Table
              label="Clocks and logs"
              rows={realms}
              columns={columnsFor(checks > 0 ? [] : logs, realms)}
              empty=""
              keyOf={({ name }) => name}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Summary({ logs }: { readonly logs: readonly LogReach[] }): JSX.Element {
  const behind = logs.filter(({ hasLatest }) => !hasLatest).map(({ log }) => log);
  if (behind.length === 0) return <p>The latest change has reached all {count(logs.length, 'log')}.</p>;
  return (
    <Note tone="warn">
      The latest change hasn't reached {joined(behind)}. Players there have the calendar as it was, until the connection
      is back. You needn't plan it again.
    </Note>
  );
}

function columnsFor(logs: readonly LogReach[], realms: readonly Realm[]): readonly Column<Realm>[] {
  const badgesOf = ({ name }: Realm): JSX.Element => (
    <div class="row logs">
      {logs
        .filter(({ realm }) => realm === name || realm === null)
        .map(({ log, hasLatest }) => (
          <Badge key={log} tone={hasLatest ? 'good' : 'warn'}>
            {log}: {hasLatest ? 'has it' : 'behind'}
          </Badge>
        ))}
    </div>
  );
  const zone: Column<Realm> = {
    title: 'Actions',
    isActions: true,
    cell: (realm) => <ActionButton {...settingZone(realm, { realms })} look="small" />,
  };
  return [
    { title: 'Realm', cell: ({ name }) => name },
    { title: 'Local time', cell: ({ timeZone }) => `${timeText(Date.now(), timeZone)} (${timeZone})` },
    { title: 'Logs', cell: badgesOf, isWide: true },
    ...(may(SET_TIME_ZONE) ? [zone] : []),
  ];
}
