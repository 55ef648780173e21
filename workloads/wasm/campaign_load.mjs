// Runs one campaign in a process of its own, and prints its figures as JSON. The time includes starting the workers and loading the modules.
//   node campaign_load.mjs FOLDER VARIANT AGENTS FAULTY
import {campaignProblem, runCampaign} from "./campaign.mjs";
import {startClocks} from "./paced_load.mjs";
import {settingsOf} from "./swarm_agent.mjs";

const variant = process.argv[3], [agents, faulty] = process.argv.slice(4).map(Number);
const readClocks = startClocks(), outcome = await runCampaign(settingsOf({variant}), {agents, faulty}), clocks = readClocks();
const {accuracy, rounds, images} = outcome;
console.log(JSON.stringify({...clocks, accuracy, rounds, images_per_s: 1e9 * images / clocks.load_ns, problem: campaignProblem(outcome, faulty)}));
