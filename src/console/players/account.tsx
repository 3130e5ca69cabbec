// How a player logs in, their name and their characters, with the forms that help them back into their account.
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { toBase64Url } from '../../base/base64url.ts';
import { CODE_BYTES, formatCode } from '../../wire/accounts/access-code.ts';
import type { AccountCharacters } from '../../wire/accounts/character-calls.ts';
import { EMAIL_ISSUER, HIDDEN_ADDRESS, readAddress } from '../../wire/accounts/email.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { type Field, fieldsFor } from '../kit/field-values.ts';
import { Badge, Card, Facts, Note, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { type Call, callFacts, may } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { useAnswer } from '../kit/use-answer.tsx';
import type { Who } from './sanctions.tsx';

interface Identity {
  readonly issuer: string;
  readonly subject: string;
}

export interface Proofs {
  readonly name: string;
  readonly hasPassword: boolean;
  readonly identities: readonly Identity[];
  readonly devices: readonly { readonly name: string; readonly seenAtMs: number }[];
}

const RESET_MEANS = [
  'The code works once, for an hour. It sets a new password, signs all devices out, and unlinks accounts such as Steam.',
  "Give it only to the account's owner. For a day afterwards, they can't give anything away.",
];

const ADDRESS: Field = {
  name: 'subject',
  label: 'The whole address',
  hint: "Your role can't read addresses, so type the one that the player has named.",
  form: { kind: 'text', min: 1, max: 254 },
  read(text) {
    const address = readAddress(text);
    if (address === undefined) throw new Trouble("This isn't an e-mail address.");
    return address;
  },
};

/** `who` is the account's own player, because only the account logs in. */
export function LogIns({ who, proofs }: { readonly who: Who; readonly proofs: Proofs }): JSX.Element {
  const { player, name } = who;
  const devices = proofs.devices.map((device) => (
    <p>
      <bdi>{device.name || 'Without a name'}</bdi>{' '}
      <small>
        last seen <Time atMs={device.seenAtMs} />
      </small>
    </p>
  ));
  return (
    <Card title="Log-ins">
      <Facts
        rows={[
          ['Log-in name', <bdi>{proofs.name}</bdi>],
          ['Password', proofs.hasPassword ? 'set' : 'none'],
          ...proofs.identities.map(
            (each) => [serviceOf(each), <Linked key={JSON.stringify(each)} who={who} identity={each} />] as const,
          ),
          ['Devices', devices.length === 0 ? 'none' : devices],
        ]}
      />
      <ResetCode who={who}>
        {may('proofs.signOut') && (
          <ActionButton
            name={`sign out ${player}`}
            title={`Sign out everywhere: ${name}`}
            label="Sign out everywhere"
            verb="Sign them out"
            look="small"
            toCall={() => ({ call: 'proofs.signOut', args: { player } })}
          />
        )}
      </ResetCode>
    </Card>
  );
}

function serviceOf({ issuer }: Identity): string {
  return issuer === EMAIL_ISSUER ? 'E-mail' : issuer.replace(/^https:\/\//, '');
}

function Linked({ who: { player }, identity }: { readonly who: Who; readonly identity: Identity }): JSX.Element {
  const { issuer, subject } = identity;
  const isHidden = issuer === EMAIL_ISSUER && subject === HIDDEN_ADDRESS;
  return (
    <div class="heading">
      <bdi>{isHidden ? 'set, and hidden from your role' : subject}</bdi>
      {may('proofs.removeIdentity') && (
        <ActionButton
          name={`unlink ${player} ${issuer} ${subject}`}
          title={`Unlink ${serviceOf(identity)}`}
          verb="Unlink"
          look="small"
          fields={isHidden ? [ADDRESS] : []}
          toCall={(values) => ({ call: 'proofs.removeIdentity', args: { player, issuer, subject, ...values } })}
        />
      )}
    </div>
  );
}

/** The code is made here, and stays in memory. The world gets only its SHA-256, so no log or backup has the code. */
function ResetCode({
  who: { player, name },
  children,
}: {
  readonly who: Who;
  readonly children: JSX.Element | false;
}): JSX.Element {
  const made = useRef(new Map<string, string>());
  const [shown, setShown] = useState<string | undefined>(undefined);
  const toCall = async (): Promise<Call> => {
    const code = formatCode(player, crypto.getRandomValues(new Uint8Array(CODE_BYTES)));
    const digest = toBase64Url(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(code))));
    const args = { player, code: digest };
    made.current.set(JSON.stringify(args), code);
    return { call: 'proofs.addCode', args };
  };
  return (
    <>
      <div class="row">
        {may('proofs.addCode') && (
          <ActionButton
            name={`reset ${player}`}
            title={`Reset the password of ${name}`}
            label="Reset the password"
            verb="Make a code"
            look="small"
            toCall={toCall}
            says={() => [`Make a reset code for ${name}`, ...RESET_MEANS]}
            onDone={(_, { args }) => setShown(made.current.get(JSON.stringify(args)) ?? '')}
          />
        )}
        {children}
      </div>
      {shown === '' && <Note tone="warn">The page was reloaded, so the code is lost. Make a new one.</Note>}
      {shown && (
        <Note tone="good">
          <p>Send this code to the player. It works for an hour, and you see it only now.</p>
          <code class="block">{shown}</code>
        </Note>
      )}
    </>
  );
}

export function NameButtons({
  who: { player, name },
  hasName,
}: {
  readonly who: Who;
  readonly hasName: boolean;
}): JSX.Element {
  const assign = callFacts('names.assign');
  return (
    <>
      {assign !== undefined && (
        <ActionButton
          name={`rename ${player}`}
          title={`Rename ${name}`}
          verb="Rename"
          look="small"
          fields={fieldsFor(assign.args, ['player']).map((field) => ({ ...field, label: 'New name' }))}
          toCall={(values) => ({ call: 'names.assign', args: { ...values, player } })}
        />
      )}
      {hasName && may('names.free') && (
        <ActionButton
          name={`free name ${player}`}
          title={`Free the name ${name}`}
          verb="Free the name"
          look="small"
          toCall={() => ({ call: 'names.free', args: { player } })}
        />
      )}
    </>
  );
}

export function Characters({ account, characters }: AccountCharacters): JSX.Element {
  const numbers = characters.map(({ player }) => player);
  const nameOf = useAnswer(() => namesOf(numbers), numbers).value;
  return (
    <Card title="Characters">
      {characters.map(({ player, deletedAtMs }) => (
        <div key={player} class="heading">
          <p>
            <PlayerLink player={player} name={nameOf?.(player)} />{' '}
            {player === account && <Badge>has the log-ins</Badge>}
            {deletedAtMs !== null && (
              <Badge tone="warn">
                deleted <Time atMs={deletedAtMs} />
              </Badge>
            )}
          </p>
          {deletedAtMs !== null && may('$characters.restore') && (
            <ActionButton
              name={`restore ${player}`}
              title={`Restore player ${player}`}
              verb="Restore"
              look="small"
              toCall={() => ({ call: '$characters.restore', args: { player } })}
            />
          )}
        </div>
      ))}
    </Card>
  );
}
