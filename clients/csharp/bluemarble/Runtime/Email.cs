// What the calls with an e-mail address share, and the requests for mailed codes.
//
// `Client` owns one. Each request has a connection of its own, so it works in any state and disturbs no log-in.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    /// <summary>What a mailed code is for.</summary>
    public enum CodePurpose
    {
        /// <summary>The player signs up, or links the address.</summary>
        Verify,
        /// <summary>The player sets a new password.</summary>
        Reset,
    }

    /// <summary>Why a code isn't sent, or an address isn't linked.</summary>
    public enum EmailRefusal { None, Other, NoEmail, BadEmail, TooManyMails, WrongCode, WrongCredentials, EmailTaken, IdentityBanned, TooManyIdentities }

    internal sealed class Email
    {
        public const string Missing = "no-email";

        public static readonly Call<Nothing, EmailRefusal> SendCode = Command("account.sendCode");
        public static readonly Call<Nothing, EmailRefusal> Link = Command("account.linkEmail");

        private readonly Func<Session> _newSession;
        private readonly List<Session> _asking = new List<Session>();

        public Email(Func<Session> newSession)
        {
            _newSession = newSession;
        }

        /// <summary>A gateway of 0.3.0 doesn't know the calls about e-mail.</summary>
        public static Outcome Known(Outcome outcome) => outcome.IsRejectedFor(KnownCalls.Unknown) ? Outcome.Rejected(Missing) : outcome;

        public Action AskForCode(string email, CodePurpose purpose, Action<Outcome> settle)
        {
            Session session = _newSession();
            _asking.Add(session);
            return session.LogIn(Proof.AskingForCode(email, purpose == CodePurpose.Reset ? "reset" : "verify"), null, outcome =>
            {
                _asking.Remove(session);
                session.Close();
                settle(Known(outcome));
            });
        }

        public void Pump()
        {
            // A session that gets its answer leaves the list.
            for (int at = _asking.Count - 1; at >= 0; at--)
            {
                Session session = _asking[at];
                session.Pump();
                session.EndPump();
            }
        }

        public void Close()
        {
            foreach (Session session in _asking.ToArray()) session.Close();
        }

        private static Call<Nothing, EmailRefusal> Command(string name) =>
            new Call<Nothing, EmailRefusal>(name, CallKind.Command, Guarantee.Linearizable, value => new Nothing(), RefusalOf);

        private static EmailRefusal RefusalOf(string reason)
        {
            switch (reason)
            {
                case Missing: return EmailRefusal.NoEmail;
                case "bad-email": return EmailRefusal.BadEmail;
                case "too-many-mails": return EmailRefusal.TooManyMails;
                case "wrong-code": return EmailRefusal.WrongCode;
                case "wrong-credentials": return EmailRefusal.WrongCredentials;
                case "email-taken": return EmailRefusal.EmailTaken;
                case "identity-banned": return EmailRefusal.IdentityBanned;
                case "too-many-identities": return EmailRefusal.TooManyIdentities;
                default: return EmailRefusal.Other;
            }
        }
    }
}
