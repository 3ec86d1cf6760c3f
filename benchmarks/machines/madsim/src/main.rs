//! The protocol of `../../heartbeats.ts` in madsim. It prints the number of delivered messages.
//!
//!     heartbeats FOLLOWERS SCHEDULES
//!
//! Build it with `RUSTFLAGS="--cfg madsim"`, which makes madsim simulate the network and the clock.
use madsim::{Config, net::Endpoint, runtime::Runtime, time};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const BEATS: u64 = 400;
const INTERVAL: Duration = Duration::from_millis(50);
const TAG: u64 = 0;

static DELIVERED: AtomicU64 = AtomicU64::new(0);

/// Node 0 is the leader.
fn address(node: u32) -> SocketAddr {
    let first = u32::from(Ipv4Addr::new(10, 0, 0, 1));
    SocketAddr::from((Ipv4Addr::from(first + node), 1))
}

async fn lead() {
    let socket = Endpoint::bind(address(0)).await.unwrap();
    let mut beat = [0; 8];
    loop {
        let (_, follower) = socket.recv_from(TAG, &mut beat).await.unwrap();
        DELIVERED.fetch_add(1, Ordering::Relaxed);
        socket.send_to(follower, TAG, &beat).await.unwrap();
    }
}

async fn follow(node: u32) {
    let socket = Endpoint::bind(address(node)).await.unwrap();
    // A message that arrives before the leader has bound its socket would be lost.
    time::sleep(Duration::from_millis(10)).await;
    let mut interval = time::interval(INTERVAL);
    let mut answer = [0; 8];
    for beat in 0..BEATS {
        interval.tick().await;
        let message = beat.to_le_bytes();
        socket.send_to(address(0), TAG, &message).await.unwrap();
        socket.recv_from(TAG, &mut answer).await.unwrap();
        DELIVERED.fetch_add(1, Ordering::Relaxed);
    }
}

fn run_schedule(seed: u64, followers: u32) {
    let runtime = Runtime::with_seed_and_config(seed, Config::default());
    let create_node = |node| runtime.create_node().ip(address(node).ip()).build();
    create_node(0).spawn(lead());
    let tasks: Vec<_> = (1..=followers)
        .map(|node| create_node(node).spawn(follow(node)))
        .collect();
    runtime.block_on(async {
        for task in tasks {
            task.await.unwrap();
        }
    });
}

fn main() {
    let args: Vec<String> = std::env::args().collect();
    let followers = args[1].parse().unwrap();
    let schedules: u64 = args[2].parse().unwrap();
    for seed in 0..schedules {
        run_schedule(seed, followers);
    }
    println!("{}", DELIVERED.load(Ordering::Relaxed));
}
