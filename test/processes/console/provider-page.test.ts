// The provider's button of the console, in a real browser.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addPerson } from '../../../src/host/staff/staff.ts';
import { providerFailures } from '../../../src/wire/console/session.ts';
import { openBrowser, withoutBrowser } from '../../support/browser.ts';
import { openTestConsole } from '../../support/console-browser.ts';
import { inspect, openAsStranger } from '../../support/console-page.ts';
import { CLIENT, TestIssuer } from '../../support/issuer.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

test(
  "a ticket's address survives a failed and a successful sign-in at the provider",
  { skip: withoutBrowser },
  async (t) => {
    const [staffed, issuer] = [await StaffedWorld.open(t), await TestIssuer.open(t)];
    issuer.secret = 'a secret';
    const { address } = await openTestConsole(t, staffed, {
      provider: { issuer: issuer.address, client: CLIENT, secret: issuer.secret },
    });
    const mara = { name: 'mara', role: 'support', email: 'mara@example.com', days: 1, players: [] } as const;
    await staffed.run((...given) => addPerson({ ...mara, goldADay: undefined, itemsADay: undefined }, ...given));
    const { page, errors } = await openAsStranger({ address, browser: await openBrowser(t) }, '#/approvals');
    const signIn = (email: string): Promise<void> => {
      Object.assign(issuer, { subject: email, claims: { email, email_verified: true } });
      return page.getByRole('link', { name: /^Sign in with / }).click();
    };

    await signIn('stranger@example.com');
    await page.getByRole('alert').getByText(providerFailures.unknown).waitFor();
    await inspect(page, 'provider');
    await signIn(mara.email);
    await page.getByText('Nothing waits for a second person.').waitFor();
    await page.getByRole('banner').getByText('mara').waitFor();
    assert.deepEqual([page.url(), errors], [`${address}#/approvals`, []]);
  },
);
