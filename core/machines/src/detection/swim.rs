//! SWIM: each member asks one other at a time, and what it learns travels with its messages.
//!
//! ```text
//! every period     a --ping--> b            one member, chosen at random or in turn
//!                  a <--ack--- b
//!
//! no ack in time   a --ask b--> c --ping--> b        k others ask on its behalf:
//!                  a <---ack--- c <--ack--- b        perhaps only the way from a to b is bad
//!
//! period is over   b is suspected, and says "I am up" with a greater incarnation, or has failed when its grace is over
//! ```
//!
//! Use it in large groups: the messages of a member do not grow with the group, nor does the time until somebody notices a crash.
//! It costs time until all know, for the news travel as rumours do.
//!
//! A fact about a member counts more than another one if its incarnation is greater, and with equal incarnations if it is worse.
//! Only the member itself makes its incarnation greater. One that has failed may come back by that (as in memberlist; in the paper it needs another name).
//!
//! Sources: Das, Gupta and Motivala 2002, "SWIM: scalable weakly-consistent infection-style process group membership protocol", sections 3 and 4;
//! Dadgar, Phillips and Currey 2018, "Lifeguard", section III: a member is told first that it is suspected.

use std::collections::BTreeMap;

use netsplit_base::luck::{Draw, mixed};
use netsplit_base::time::{Instant, Span};

use super::{
    Detector, Input, NEXT_INTERVAL, Opinion, Output, Pace, Suspicions, Wake, begin, go_on, others,
    wake_after,
};

/// Settings of the protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SwimSettings {
    /// Time that a member waits for an answer before it asks others to ask.
    pub timeout: Span,
    /// Number of others that it asks.
    pub helpers: u32,
    /// True if members are asked in turn, in an order that is drawn anew each time, so that each has its turn within 2n-1 periods.
    pub in_turn: bool,
}

/// Something that is said of a member.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fact {
    /// The member.
    pub of: u32,
    /// How it is.
    pub opinion: Opinion,
    /// The incarnation of it that is meant.
    pub incarnation: u32,
}

/// The facts that a message carries.
type News = Vec<Fact>;

/// Messages between members.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum SwimMessage {
    /// Are you up? The number comes back with the answer.
    Ping(u32, News),
    /// Yes, I am; or the one that you have asked me to ask is.
    Ack(u32, News),
    /// Ask another member on my behalf.
    Ask {
        /// That member.
        member: u32,
        /// The number of the answer.
        number: u32,
        /// Facts.
        news: News,
    },
}

/// A member of a group that runs the protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Swim {
    pace: Pace,
    settings: SwimSettings,
    own: u32,
    size: u32,
    suspicions: Suspicions,
    /// The latest incarnation of each member that is known.
    incarnations: Vec<u32>,
    /// The member that is asked in this period, with the number of the question, until it has answered.
    asked: Option<(u32, u32)>,
    /// Members whose turn it still is, the next one last.
    turns: Vec<u32>,
    /// Questions so far.
    numbers: u32,
    /// Questions on behalf of others: whose, and by which number, and the own question in whose period it was.
    relays: BTreeMap<u32, (u32, u32)>,
    /// The first question of the last period: older relays are of no use.
    last_period: u32,
    /// Facts that still travel, with how often they were told.
    rumours: Vec<(Fact, u32)>,
}

/// Time for a direct answer is over.
const TIMEOUT: u32 = 0;

/// The most facts in one message, so that it fits in a packet.
const FACTS: usize = 8;

/// A fact is told so many times for each digit of the size of the group, as in memberlist.
const TIMES: u32 = 4;

impl Swim {
    /// The member with number `own` in a group of `size`.
    pub fn new(pace: Pace, settings: SwimSettings, own: u32, size: u32) -> Self {
        Self {
            pace,
            settings,
            own,
            size,
            suspicions: Suspicions::new(pace.grace, TIMEOUT + 1, size),
            incarnations: vec![0; size as usize],
            asked: None,
            turns: Vec::new(),
            numbers: 0,
            relays: BTreeMap::new(),
            last_period: 0,
            rumours: Vec::new(),
        }
    }

    /// Other settings hold from now on.
    pub fn configure(&mut self, pace: Pace, settings: SwimSettings) {
        self.pace = pace;
        self.settings = settings;
        self.suspicions.configure(pace.grace);
    }

    /// A period ends, and the next one begins.
    fn next_period(&mut self, draw: Draw, doing: &mut Vec<Output<SwimMessage>>) {
        if let Some((member, _)) = self.asked.take() {
            self.suspect(member, doing);
        }
        self.relays = self.relays.split_off(&self.last_period);
        self.last_period = self.numbers;
        let (luck, more_luck) = draw.two_below(u32::MAX, u32::MAX);
        self.look_for_the_lost(more_luck, doing);
        if let Some(member) = self.choose(luck) {
            self.numbers += 1;
            self.asked = Some((member, self.numbers));
            self.ping(member, self.numbers, doing);
            let wake = Wake {
                reason: TIMEOUT,
                setting: self.numbers,
            };
            wake_after(self.settings.timeout, wake, doing);
        }
        go_on(self.pace, doing);
    }

    /// Now and then a member is asked that has failed, the more often the more there are. Otherwise two halves of a group that were cut off
    /// from each other would never meet again.
    fn look_for_the_lost(&mut self, luck: u32, doing: &mut Vec<Output<SwimMessage>>) {
        let all = others(self.size, self.own).collect();
        let any = pick(all, 1, luck).pop();
        if let Some(lost) = any.filter(|any| self.suspicions.of(*any) == Opinion::Failed) {
            self.numbers += 1;
            self.ping(lost, self.numbers, doing);
        }
    }

    /// The member that is asked next, unless all others have failed.
    fn choose(&mut self, luck: u32) -> Option<u32> {
        if !self.settings.in_turn {
            return pick(self.present(), 1, luck).pop();
        }
        // Whoever has failed since the order was drawn loses its turn.
        while let Some(next) = self.turns.pop() {
            if self.suspicions.of(next) != Opinion::Failed {
                return Some(next);
            }
        }
        let all = self.present();
        let count = all.len();
        self.turns = pick(all, count, luck);
        self.turns.pop()
    }

    /// The other members that have not failed.
    fn present(&self) -> Vec<u32> {
        let others = others(self.size, self.own);
        others
            .filter(|member| self.suspicions.of(*member) != Opinion::Failed)
            .collect()
    }

    fn ping(&mut self, to: u32, number: u32, doing: &mut Vec<Output<SwimMessage>>) {
        let message = SwimMessage::Ping(number, self.news(to));
        doing.push(Output::Send { to, message });
    }

    fn ack(&mut self, to: u32, number: u32, doing: &mut Vec<Output<SwimMessage>>) {
        let message = SwimMessage::Ack(number, self.news(to));
        doing.push(Output::Send { to, message });
    }

    /// There was no direct answer in time: others are asked to ask.
    fn ask_others(&mut self, draw: Draw, doing: &mut Vec<Output<SwimMessage>>) {
        let Some((member, number)) = self.asked else {
            return;
        };
        let mut others = self.present();
        others.retain(|other| *other != member);
        let luck = draw.below(u32::MAX);
        for to in pick(others, self.settings.helpers as usize, luck) {
            let message = SwimMessage::Ask {
                member,
                number,
                news: self.news(to),
            };
            doing.push(Output::Send { to, message });
        }
    }

    /// An answer has come: to an own question, or to one on behalf of another member.
    fn answered(&mut self, number: u32, doing: &mut Vec<Output<SwimMessage>>) {
        if self.asked.is_some_and(|(_, asked)| asked == number) {
            self.asked = None;
        } else if let Some((whose, number)) = self.relays.remove(&number) {
            self.ack(whose, number, doing);
        }
    }

    /// A member has not answered anybody.
    fn suspect(&mut self, member: u32, doing: &mut Vec<Output<SwimMessage>>) {
        if self.suspicions.of(member) == Opinion::Up {
            self.suspicions.suspect(member, doing);
            self.spread(member);
        }
    }

    /// Tells others what is known of a member, in place of what was said before.
    fn spread(&mut self, of: u32) {
        self.rumours.retain(|(fact, _)| fact.of != of);
        self.rumours.push((self.fact(of), 0));
    }

    fn fact(&self, of: u32) -> Fact {
        Fact {
            of,
            opinion: self.suspicions.of(of),
            incarnation: self.incarnations[of as usize],
        }
    }

    /// The facts for a message: first what is said against its receiver, then those that were told least.
    fn news(&mut self, to: u32) -> News {
        let against = Some(self.fact(to)).filter(|fact| fact.opinion != Opinion::Up);
        let mut news: News = against.into_iter().collect();
        netsplit_base::sort::by_key(&mut self.rumours, |(_, told)| *told);
        let room = FACTS - news.len();
        for (fact, told) in self.rumours.iter_mut().take(room) {
            *told += 1;
            if fact.of != to {
                news.push(*fact);
            }
        }
        let most = TIMES * (self.size.ilog10() + 1);
        self.rumours.retain(|(_, told)| *told < most);
        news
    }

    fn hear(&mut self, news: &News, doing: &mut Vec<Output<SwimMessage>>) {
        for fact in news {
            if fact.of == self.own {
                self.refute(*fact);
            } else if self.is_news(*fact) {
                self.incarnations[fact.of as usize] = fact.incarnation;
                match fact.opinion {
                    // One that had failed is doubted anew if it is a later life of it that is suspected.
                    Opinion::Suspected => {
                        self.suspicions.change(fact.of, Opinion::Up, doing);
                        self.suspicions.suspect(fact.of, doing);
                    }
                    Opinion::Up | Opinion::Failed => {
                        self.suspicions.change(fact.of, fact.opinion, doing);
                    }
                }
                self.spread(fact.of);
            }
        }
    }

    fn is_news(&self, fact: Fact) -> bool {
        let Fact {
            opinion,
            incarnation,
            ..
        } = self.fact(fact.of);
        (fact.incarnation, fact.opinion) > (incarnation, opinion)
    }

    /// Somebody says that this very member is not up: it says the opposite, with a greater incarnation.
    fn refute(&mut self, fact: Fact) {
        let own = self.incarnations[self.own as usize];
        if fact.opinion != Opinion::Up && fact.incarnation >= own {
            self.incarnations[self.own as usize] = fact.incarnation + 1;
            self.spread(self.own);
        }
    }

    fn receive(&mut self, from: u32, message: SwimMessage, doing: &mut Vec<Output<SwimMessage>>) {
        match message {
            SwimMessage::Ping(number, news) => {
                self.hear(&news, doing);
                self.ack(from, number, doing);
            }
            SwimMessage::Ack(number, news) => {
                self.hear(&news, doing);
                self.answered(number, doing);
            }
            SwimMessage::Ask {
                member,
                number,
                news,
            } => {
                self.hear(&news, doing);
                self.numbers += 1;
                self.relays.insert(self.numbers, (from, number));
                self.ping(member, self.numbers, doing);
            }
        }
    }
}

/// So many of some members, by chance: the first steps of a shuffle (Fisher and Yates).
fn pick(mut members: Vec<u32>, count: usize, luck: u32) -> Vec<u32> {
    let count = count.min(members.len());
    for place in 0..count {
        let left = (members.len() - place) as u64;
        let other = ((mixed((u64::from(luck) << 32) | place as u64) >> 32) * left) >> 32;
        members.swap(place, place + other as usize);
    }
    members.truncate(count);
    members
}

impl Detector for Swim {
    type Message = SwimMessage;

    fn step(
        &mut self,
        _: Instant,
        input: Input<SwimMessage>,
        draw: Draw,
        doing: &mut Vec<Output<SwimMessage>>,
    ) {
        match input {
            Input::Started => {
                let numbers = self.numbers;
                *self = Self::new(self.pace, self.settings, self.own, self.size);
                // An answer to a question from before means nothing now.
                (self.numbers, self.last_period) = (numbers, numbers);
                begin(self.pace, doing);
            }
            Input::Received { from, message } => self.receive(from, message, doing),
            Input::Woken(NEXT_INTERVAL) => self.next_period(draw, doing),
            Input::Woken(wake) => match self.suspicions.member(wake) {
                None if self.asked.is_some_and(|(_, asked)| asked == wake.setting) => {
                    self.ask_others(draw, doing);
                }
                Some(member) if self.suspicions.is_over(member, wake) => {
                    self.suspicions.change(member, Opinion::Failed, doing);
                    self.spread(member);
                }
                None | Some(_) => {}
            },
        }
    }

    fn opinion(&self, of: u32) -> Opinion {
        self.suspicions.of(of)
    }
}
